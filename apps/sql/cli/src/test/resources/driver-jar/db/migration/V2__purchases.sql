create sequence purchase_seq start with 1 increment by 50;
create table purchase (
  id bigint primary key,
  customer_id bigint not null references customer,
  total numeric(10, 2),
  placed timestamp(6),
  token uuid,
  tags varchar(255) array
);
