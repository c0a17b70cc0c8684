create table if not exists FLW_PUBSUB_WATERMARK (
    CONSUMER_ varchar_casesensitive(64) not null,
    SUBSCRIPTION_ varchar_casesensitive(1000) not null,
    STATE_ varchar_casesensitive(16) not null,
    RECEIVED_UNTIL_ bigint not null,
    OLDEST_UNSTORED_ bigint,
    RECORDED_AT_ bigint not null,
    EXPIRES_AT_ bigint not null,
    primary key (CONSUMER_)
);

alter table FLW_PUBSUB_INBOX add column if not exists MATCH_KEY_ varchar_casesensitive(255);
alter table FLW_PUBSUB_INBOX add column if not exists YIELDS_TO_ bigint;
alter table FLW_PUBSUB_INBOX add column if not exists AWAITED_ smallint;
alter table FLW_PUBSUB_INBOX add column if not exists RESEND_HASH_ varchar_casesensitive(32);
alter table FLW_PUBSUB_INBOX add column if not exists COPY_OF_ bigint;
alter table FLW_PUBSUB_INBOX add column if not exists ENTERED_KEY_ varchar_casesensitive(255);
alter table FLW_PUBSUB_INBOX add column if not exists ENTERED_AS_ bigint;
create index if not exists FLW_PUBSUB_INBOX_MATCH on FLW_PUBSUB_INBOX (MATCH_KEY_, STATE_, PUBLISHED_AT_, ID_);
create index if not exists FLW_PUBSUB_INBOX_YIELDS on FLW_PUBSUB_INBOX (YIELDS_TO_);
create index if not exists FLW_PUBSUB_INBOX_RESEND on FLW_PUBSUB_INBOX (RESEND_HASH_, PUBLISHED_AT_);
create index if not exists FLW_PUBSUB_INBOX_ENTERED on FLW_PUBSUB_INBOX (ENTERED_KEY_);

update ACT_GE_PROPERTY set VALUE_ = '4' where NAME_ = 'pubsub.schema.revision';
