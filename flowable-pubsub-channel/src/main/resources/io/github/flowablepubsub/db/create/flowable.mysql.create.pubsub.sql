delete from ACT_GE_PROPERTY where NAME_ = 'pubsub.cause.secret';
insert into ACT_GE_PROPERTY (NAME_, VALUE_, REV_) values ('pubsub.cause.secret', sha2(concat(uuid(), rand()), 256), 1);
delete from ACT_GE_PROPERTY where NAME_ = 'pubsub.schema.revision';
insert into ACT_GE_PROPERTY (NAME_, VALUE_, REV_) values ('pubsub.schema.revision', '4', 1);
insert into ACT_GE_PROPERTY (NAME_, VALUE_, REV_) values ('pubsub.schema.version', '4', 1)
    on duplicate key update VALUE_ = VALUES(VALUE_);

create table if not exists FLW_PUBSUB_LANE (
    CHANNEL_KEY_ varchar(255) not null,
    CHANNEL_TENANT_ID_ varchar(255) default '' not null,
    ORDER_KEY_ varchar(100) not null,
    CREATED_AT_ timestamp(6) default CURRENT_TIMESTAMP(6) not null,
    primary key (CHANNEL_KEY_, CHANNEL_TENANT_ID_, ORDER_KEY_)
) engine=InnoDB default charset=utf8mb4 collate=utf8mb4_bin;

create table if not exists FLW_PUBSUB_DEDUP (
    CHANNEL_KEY_ varchar(255) not null,
    CHANNEL_TENANT_ID_ varchar(255) default '' not null,
    DEDUP_KEY_ varchar(255) not null,
    MESSAGE_ID_ varchar(255) not null,
    primary key (CHANNEL_KEY_, CHANNEL_TENANT_ID_, DEDUP_KEY_)
) engine=InnoDB default charset=utf8mb4 collate=utf8mb4_bin;

create table if not exists FLW_PUBSUB_MATCH_KEY (
    INBOX_ID_ bigint not null,
    EVENT_KEY_ varchar(255) not null,
    CONFIGURATION_ varchar(255) not null,
    primary key (INBOX_ID_, CONFIGURATION_),
    index FLW_PUBSUB_MATCH_KEY_CONF (EVENT_KEY_, CONFIGURATION_, INBOX_ID_)
) engine=InnoDB default charset=utf8mb4 collate=utf8mb4_bin;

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
    OPERATION_KEY_ varchar(64),
    index FLW_PUBSUB_AUDIT_AT (AT_),
    index FLW_PUBSUB_AUDIT_ROW (INBOX_ID_),
    index FLW_PUBSUB_AUDIT_MESSAGE (MESSAGE_ID_),
    index FLW_PUBSUB_AUDIT_KEY (CORRELATION_KEY_),
    index FLW_PUBSUB_AUDIT_INSTANCE (INSTANCE_ID_),
    index FLW_PUBSUB_AUDIT_OPERATION (OPERATION_KEY_)
) engine=InnoDB default charset=utf8mb4 collate=utf8mb4_bin;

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

create table if not exists FLW_PUBSUB_PAUSE (
    CHANNEL_KEY_ varchar(255) not null,
    CHANNEL_TENANT_ID_ varchar(255) default '' not null,
    SCOPE_ varchar(16),
    CHANGED_AT_ timestamp(6) default CURRENT_TIMESTAMP(6) not null,
    ACTOR_ varchar(255) not null,
    WHY_ varchar(1000),
    primary key (CHANNEL_KEY_, CHANNEL_TENANT_ID_)
) engine=InnoDB default charset=utf8mb4 collate=utf8mb4_bin;

create table FLW_PUBSUB_INBOX (
    ID_ bigint not null auto_increment primary key,
    CHANNEL_KEY_ varchar(255) not null,
    CHANNEL_TENANT_ID_ varchar(255) default '' not null,
    TENANT_ID_ varchar(255) default '' not null,
    MESSAGE_ID_ varchar(255) not null,
    DEDUP_KEY_ varchar(255),
    BODY_HASH_ varchar(64) not null,
    EVENT_KEY_ varchar(100),
    CORRELATION_KEY_ varchar(255),
    ORDER_KEY_ varchar(100) not null,
    STATE_ varchar(16) character set ascii collate ascii_bin not null,
    REASON_ varchar(64) character set ascii collate ascii_bin,
    ATTEMPTS_ integer default 0 not null,
    NEXT_ATTEMPT_ timestamp(6) null,
    EXPIRES_AT_ timestamp(6) null,
    FAILED_SINCE_ timestamp(6) null,
    LAST_ERROR_ varchar(4000),
    PAYLOAD_ longtext,
    PAYLOAD_BYTES_ longblob,
    ATTRIBUTES_ longtext not null,
    ORDERING_KEY_ varchar(1024),
    PUBLISHED_AT_ timestamp(6) not null,
    RECEIVED_AT_ timestamp(6) not null,
    FINISHED_AT_ timestamp(6) null,
    CLEARED_ smallint default 0 not null,
    DUPLICATES_ integer default 0 not null,
    FINISHED_BY_ varchar(255),
    WAITING_SINCE_ timestamp(6) null,
    ALARMED_AT_ timestamp(6) null,
    INSTANCE_ID_ varchar(255),
    TRIGGERED_ text,
    ORIGINAL_BYTES_ longblob,
    ORIGINAL_ATTRIBUTES_ longtext,
    ORIGINAL_HASH_ varchar(64),
    ORIGINAL_DEDUP_KEY_ varchar(255),
    RECHECK_ varchar(16),
    MATCH_KEY_ varchar(255),
    YIELDS_TO_ bigint,
    FIELD_HASHES_ text,
    AWAITED_ smallint,
    RESEND_HASH_ varchar(32),
    COPY_OF_ bigint,
    ENTERED_KEY_ varchar(255),
    ENTERED_AS_ bigint,
    unique index FLW_PUBSUB_INBOX_MESSAGE (CHANNEL_KEY_, CHANNEL_TENANT_ID_, MESSAGE_ID_),
    index FLW_PUBSUB_INBOX_LANE (CHANNEL_KEY_, CHANNEL_TENANT_ID_, STATE_, ORDER_KEY_, PUBLISHED_AT_, ID_),
    index FLW_PUBSUB_INBOX_WAIT (CHANNEL_KEY_, CHANNEL_TENANT_ID_, STATE_, ORDER_KEY_, EVENT_KEY_, PUBLISHED_AT_, ID_),
    index FLW_PUBSUB_INBOX_WALK (STATE_, REASON_, ID_),
    index FLW_PUBSUB_INBOX_DUE (CHANNEL_KEY_, CHANNEL_TENANT_ID_, STATE_, NEXT_ATTEMPT_),
    index FLW_PUBSUB_INBOX_STATE (STATE_, ID_),
    index FLW_PUBSUB_INBOX_MATCH (MATCH_KEY_, STATE_, PUBLISHED_AT_, ID_),
    index FLW_PUBSUB_INBOX_YIELDS (YIELDS_TO_),
    index FLW_PUBSUB_INBOX_RESEND (RESEND_HASH_, PUBLISHED_AT_),
    index FLW_PUBSUB_INBOX_ENTERED (ENTERED_KEY_),
    index FLW_PUBSUB_INBOX_KEY (CORRELATION_KEY_, ID_),
    index FLW_PUBSUB_INBOX_INSTANCE (INSTANCE_ID_),
    index FLW_PUBSUB_INBOX_DONE (CHANNEL_KEY_, CHANNEL_TENANT_ID_, CLEARED_, FINISHED_AT_)
) engine=InnoDB default charset=utf8mb4 collate=utf8mb4_bin;
