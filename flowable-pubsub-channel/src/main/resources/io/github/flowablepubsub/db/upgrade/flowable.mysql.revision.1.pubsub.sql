insert into ACT_GE_PROPERTY (NAME_, VALUE_, REV_) values ('pubsub.schema.revision', '1', 1)
    on duplicate key update NAME_ = NAME_;
