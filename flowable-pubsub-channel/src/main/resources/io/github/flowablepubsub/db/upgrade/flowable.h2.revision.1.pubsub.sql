delete from ACT_GE_PROPERTY where NAME_ = 'pubsub.schema.revision';
insert into ACT_GE_PROPERTY (NAME_, VALUE_, REV_) values ('pubsub.schema.revision', '1', 1);
