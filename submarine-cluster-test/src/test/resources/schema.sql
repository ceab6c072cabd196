-- This script fails if it runs a second time.
CREATE TABLE orders (id INT);
