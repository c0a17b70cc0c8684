-- Missing in databases that were created with the first script of version 2.
create table if not exists FLW_PUBSUB_DEDUP (
    CHANNEL_KEY_ varchar(255) not null,
    CHANNEL_TENANT_ID_ varchar(255) default '' not null,
    DEDUP_KEY_ varchar(255) not null,
    MESSAGE_ID_ varchar(255) not null,
    primary key (CHANNEL_KEY_, CHANNEL_TENANT_ID_, DEDUP_KEY_)
) engine=InnoDB default charset=utf8mb4 collate=utf8mb4_bin;

insert into ACT_GE_PROPERTY (NAME_, VALUE_, REV_) values ('pubsub.schema.revision', '1', 1)
    on duplicate key update NAME_ = NAME_;
