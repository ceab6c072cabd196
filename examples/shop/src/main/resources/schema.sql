create table if not exists orders (
	id bigint generated always as identity primary key,
	product varchar(100) not null,
	customer varchar(100) not null
);
