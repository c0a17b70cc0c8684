-- Indexes that the first script of version 2 lacks, and that no upgrade step adds.
create index if not exists FLW_PUBSUB_INBOX_KEY on FLW_PUBSUB_INBOX (CORRELATION_KEY_, ID_);
drop index if exists FLW_PUBSUB_INBOX_LANE;
create index FLW_PUBSUB_INBOX_LANE on FLW_PUBSUB_INBOX
    (CHANNEL_KEY_, CHANNEL_TENANT_ID_, ORDER_KEY_, STATE_, PUBLISHED_AT_, ID_)
    where STATE_ = 'OPEN' and ORDER_KEY_ is not null;
drop index if exists FLW_PUBSUB_INBOX_WAIT;
create index FLW_PUBSUB_INBOX_WAIT on FLW_PUBSUB_INBOX
    (CHANNEL_KEY_, CHANNEL_TENANT_ID_, ORDER_KEY_, EVENT_KEY_, PUBLISHED_AT_, ID_)
    where STATE_ = 'WAITING' and ORDER_KEY_ is not null;
drop index if exists FLW_PUBSUB_INBOX_DUE;
create index FLW_PUBSUB_INBOX_DUE on FLW_PUBSUB_INBOX
    (CHANNEL_KEY_, CHANNEL_TENANT_ID_, STATE_, NEXT_ATTEMPT_)
    where STATE_ in ('OPEN', 'WAITING') and NEXT_ATTEMPT_ is not null;
