drop table if exists FLW_PUBSUB_AUDIT;
drop table if exists FLW_PUBSUB_PAUSE;
drop table if exists FLW_PUBSUB_WATERMARK;
drop table FLW_PUBSUB_MATCH_KEY;
drop table FLW_PUBSUB_DEDUP;
drop table FLW_PUBSUB_LANE;
drop table FLW_PUBSUB_INBOX;
delete from ACT_GE_PROPERTY where NAME_ = 'pubsub.schema.version';
delete from ACT_GE_PROPERTY where NAME_ in ('pubsub.schema.revision', 'pubsub.timers.process', 'pubsub.timers.case');
