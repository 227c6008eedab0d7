-- One transaction of pgbench. Every tenth one writes.
\set id random(1, :accounts)
select balance from accounts where id = :id;
\if :id % 10 = 0
update accounts set balance = balance + 1 where id = :id;
\endif
