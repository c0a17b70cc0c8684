create table if not exists FLW_PUBSUB_AUDIT (
    ID_ bigint not null auto_increment primary key,
    AT_ timestamp(6) default CURRENT_TIMESTAMP(6) not null,
    ACTOR_ varchar(255),
    ACTION_ varchar(32) not null,
    WHY_ varchar(1000),
    DETAIL_ varchar(1000),
    CHANNEL_KEY_ varchar(255) not null,
    CHANNEL_TENANT_ID_ varchar(255) default '' not null,
    INBOX_ID_ bigint,
    MESSAGE_ID_ varchar(255),
    CORRELATION_KEY_ varchar(255),
    INSTANCE_ID_ varchar(255),
    index FLW_PUBSUB_AUDIT_AT (AT_),
    index FLW_PUBSUB_AUDIT_ROW (INBOX_ID_),
    index FLW_PUBSUB_AUDIT_MESSAGE (MESSAGE_ID_),
    index FLW_PUBSUB_AUDIT_KEY (CORRELATION_KEY_),
    index FLW_PUBSUB_AUDIT_INSTANCE (INSTANCE_ID_)
) engine=InnoDB default charset=utf8mb4 collate=utf8mb4_bin;

create table if not exists FLW_PUBSUB_PAUSE (
    CHANNEL_KEY_ varchar(255) not null,
    CHANNEL_TENANT_ID_ varchar(255) default '' not null,
    SCOPE_ varchar(16),
    CHANGED_AT_ timestamp(6) default CURRENT_TIMESTAMP(6) not null,
    ACTOR_ varchar(255) not null,
    WHY_ varchar(1000),
    primary key (CHANNEL_KEY_, CHANNEL_TENANT_ID_)
) engine=InnoDB default charset=utf8mb4 collate=utf8mb4_bin;

alter table FLW_PUBSUB_INBOX add column INSTANCE_ID_ varchar(255);
alter table FLW_PUBSUB_INBOX add column TRIGGERED_ text;
alter table FLW_PUBSUB_INBOX add column ORIGINAL_BYTES_ longblob;
alter table FLW_PUBSUB_INBOX add column ORIGINAL_ATTRIBUTES_ longtext;
alter table FLW_PUBSUB_INBOX add column ORIGINAL_HASH_ varchar(64);
alter table FLW_PUBSUB_INBOX add column ORIGINAL_DEDUP_KEY_ varchar(255);
create index FLW_PUBSUB_INBOX_INSTANCE on FLW_PUBSUB_INBOX (INSTANCE_ID_);

update ACT_GE_PROPERTY set VALUE_ = '2' where NAME_ = 'pubsub.schema.revision';
