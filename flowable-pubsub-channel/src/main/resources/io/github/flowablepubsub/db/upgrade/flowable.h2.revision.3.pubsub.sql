alter table FLW_PUBSUB_INBOX add column if not exists RECHECK_ varchar_casesensitive(16);

update ACT_GE_PROPERTY set VALUE_ = '3' where NAME_ = 'pubsub.schema.revision';
