-- Missing in databases that were created with the first script of version 2.
create table if not exists FLW_PUBSUB_DEDUP (
    CHANNEL_KEY_ varchar_casesensitive(255) not null,
    CHANNEL_TENANT_ID_ varchar_casesensitive(255) default '' not null,
    DEDUP_KEY_ varchar_casesensitive(255) not null,
    MESSAGE_ID_ varchar_casesensitive(255) not null,
    primary key (CHANNEL_KEY_, CHANNEL_TENANT_ID_, DEDUP_KEY_)
);

delete from ACT_GE_PROPERTY where NAME_ = 'pubsub.schema.revision';
insert into ACT_GE_PROPERTY (NAME_, VALUE_, REV_) values ('pubsub.schema.revision', '1', 1);
