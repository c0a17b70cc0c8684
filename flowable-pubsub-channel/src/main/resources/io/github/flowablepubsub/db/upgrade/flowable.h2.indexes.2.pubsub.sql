-- Indexes that the first script of version 2 lacks, and that no upgrade step adds.
create index if not exists FLW_PUBSUB_INBOX_KEY on FLW_PUBSUB_INBOX (CORRELATION_KEY_, ID_);
