create table if not exists FLW_PUBSUB_OUTBOX (
    ID_ bigint not null auto_increment primary key,
    CHANNEL_KEY_ varchar(255) not null,
    CHANNEL_TENANT_ID_ varchar(255) default '' not null,
    TENANT_ID_ varchar(255) default '' not null,
    EVENT_KEY_ varchar(255) not null,
    LANE_ varchar(64),
    INSTANCE_ID_ varchar(255),
    EXECUTION_ID_ varchar(255),
    BUSINESS_KEY_ varchar(255),
    ACTIVITY_ID_ varchar(255),
    ACTIVITY_NAME_ varchar(255),
    MESSAGE_ longblob not null,
    SIZE_ integer not null,
    STATE_ varchar(16) not null,
    OWNER_ varchar(64),
    CREATED_AT_ bigint not null,
    NEXT_ATTEMPT_ bigint not null,
    FAILED_SINCE_ bigint,
    FAILURES_ integer default 0 not null,
    LAST_ERROR_ varchar(4000),
    index FLW_PUBSUB_OUTBOX_LANE (LANE_, ID_)
) engine=InnoDB default charset=utf8mb4 collate=utf8mb4_bin;

create table if not exists FLW_PUBSUB_RESOURCE (
    NAME_ varchar(400) not null,
    EMULATOR_ boolean not null,
    EMULATOR_HOST_ varchar(255),
    DATABASE_ varchar(255),
    SERVER_ID_ bigint,
    SERVER_VERSION_ integer,
    PROJECT_ varchar(255),
    SERVED_ boolean default false not null,
    RETENTION_ bigint default 0 not null,
    primary key (NAME_, EMULATOR_)
) engine=InnoDB default charset=utf8mb4 collate=utf8mb4_bin;

create table if not exists FLW_PUBSUB_WATERMARK (
    CONSUMER_ varchar(64) not null,
    SUBSCRIPTION_ varchar(1000) not null,
    STATE_ varchar(16) not null,
    RECEIVED_UNTIL_ bigint not null,
    OLDEST_UNSTORED_ bigint,
    RECORDED_AT_ bigint not null,
    EXPIRES_AT_ bigint not null,
    primary key (CONSUMER_)
) engine=InnoDB default charset=utf8mb4 collate=utf8mb4_bin;

alter table FLW_PUBSUB_INBOX add column MATCH_KEY_ varchar(255);
alter table FLW_PUBSUB_INBOX add column YIELDS_TO_ bigint;
alter table FLW_PUBSUB_INBOX add column FIELD_HASHES_ text;
alter table FLW_PUBSUB_INBOX add column AWAITED_ smallint;
alter table FLW_PUBSUB_INBOX add column RESEND_HASH_ varchar(32);
alter table FLW_PUBSUB_INBOX add column COPY_OF_ bigint;
alter table FLW_PUBSUB_INBOX add column ENTERED_KEY_ varchar(255);
alter table FLW_PUBSUB_INBOX add column ENTERED_AS_ bigint;
create index FLW_PUBSUB_INBOX_MATCH on FLW_PUBSUB_INBOX (MATCH_KEY_, STATE_, PUBLISHED_AT_, ID_);
create index FLW_PUBSUB_INBOX_YIELDS on FLW_PUBSUB_INBOX (YIELDS_TO_);
create index FLW_PUBSUB_INBOX_RESEND on FLW_PUBSUB_INBOX (RESEND_HASH_, PUBLISHED_AT_);
create index FLW_PUBSUB_INBOX_ENTERED on FLW_PUBSUB_INBOX (ENTERED_KEY_);

alter table FLW_PUBSUB_AUDIT add column OPERATION_KEY_ varchar(64);
create index FLW_PUBSUB_AUDIT_OPERATION on FLW_PUBSUB_AUDIT (OPERATION_KEY_);

delete from ACT_GE_PROPERTY where NAME_ = 'pubsub.cause.secret';
insert into ACT_GE_PROPERTY (NAME_, VALUE_, REV_) values ('pubsub.cause.secret', sha2(concat(uuid(), rand()), 256), 1);
update ACT_GE_PROPERTY set VALUE_ = '4' where NAME_ = 'pubsub.schema.revision';
