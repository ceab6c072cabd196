create table stock (
	item bigint primary key,
	amount int not null default 0,
	-- The fencing token of the most recent holder of the item's lock.
	fence bigint not null default 0
);

insert into stock (item) values (1), (2), (3);
