-- Missing in databases that were created with the first script of version 2.
create table if not exists FLW_PUBSUB_DEDUP (
    CHANNEL_KEY_ varchar(255) not null,
    CHANNEL_TENANT_ID_ varchar(255) default '' not null,
    DEDUP_KEY_ varchar(255) not null,
    MESSAGE_ID_ varchar(255) not null,
    primary key (CHANNEL_KEY_, CHANNEL_TENANT_ID_, DEDUP_KEY_)
);

create index if not exists FLW_PUBSUB_INBOX_PARKED on FLW_PUBSUB_INBOX
    (CHANNEL_KEY_, CHANNEL_TENANT_ID_, ORDER_KEY_, PUBLISHED_AT_, ID_)
    where STATE_ = 'PARKED' and ORDER_KEY_ is not null;

insert into ACT_GE_PROPERTY (NAME_, VALUE_, REV_) values ('pubsub.schema.revision', '1', 1)
    on conflict do nothing;
