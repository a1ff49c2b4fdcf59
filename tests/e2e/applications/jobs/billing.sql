-- The application's own objects, beside those of Procrastinate.
create schema billing;

create table billing.tenants (name text primary key);

create table billing.invoices (
  id bigint generated always as identity primary key,
  tenant text not null default current_setting('app.tenant') references billing.tenants,
  amount numeric(10, 2) not null check (amount > 0),
  tax numeric(10, 2) generated always as (amount * 0.2) stored,
  is_sent boolean not null default false,
  created_at timestamptz not null default now()
);
create index by_time on billing.invoices (created_at);
comment on table billing.invoices is 'A tenant sees only its own';

alter table billing.invoices enable row level security, force row level security;
create policy own_rows on billing.invoices using (tenant = current_setting('app.tenant', true));

-- With one table in a view, PostgreSQL 15 and 18 print its definition differently.
create view billing.unsent as
  select i.id, t.name from billing.invoices i join billing.tenants t on t.name = i.tenant
  where not i.is_sent;

create materialized view billing.job_counts as
  select j.queue_name, count(distinct j.id) as jobs
  from procrastinate_jobs j join procrastinate_events e on e.job_id = j.id
  group by j.queue_name;
create unique index on billing.job_counts (queue_name);

insert into billing.tenants values ('acme'), ('bolt'), ('busy');
