<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE mapper PUBLIC "-//mybatis.org//DTD Mapper 3.0//EN" "http://mybatis.org/dtd/mybatis-3-mapper.dtd">
<!--
    An upsert locks a row whether or not it exists. No database can skip a locked row in an insert, so each limits the
    wait in its own way. The 5 seconds are InstanceLockMapper.PATIENCE.
-->
<mapper namespace="io.github.flowablepubsub.store.InstanceLockMapper">

    <sql id="table">${prefix}FLW_PUBSUB_LANE (CHANNEL_KEY_, CHANNEL_TENANT_ID_, ORDER_KEY_)</sql>
    <sql id="rows"><foreach collection="many" item="id" separator=",">('#instance', '', #{id})</foreach></sql>

    <!-- Sets lock_timeout for the insert alone. "where false" locks an existing row without writing it. -->
    <sql id="upsertWithin">
        with setting as materialized (select current_setting('lock_timeout') BEFORE_, set_config('lock_timeout', '${wait}', true)),
        locked as (
            insert into <include refid="table"/> select '#instance', '', k.ID_ from setting, unnest(array[#{many}]) k (ID_)
            on conflict (CHANNEL_KEY_, CHANNEL_TENANT_ID_, ORDER_KEY_) do update set ORDER_KEY_ = excluded.ORDER_KEY_ where false
            returning 1)
        select ROWS_, set_config('lock_timeout', BEFORE_, true) from setting, (select count(*) ROWS_ from locked) inserted
    </sql>

    <select id="lock" databaseId="postgres" resultType="int" flushCache="true" lang="io.github.flowablepubsub.store.ManyValues">
        <include refid="upsertWithin"><property name="wait" value="5s"/></include>
    </select>

    <select id="tryLock" databaseId="postgres" resultType="int" flushCache="true" lang="io.github.flowablepubsub.store.ManyValues">
        <include refid="upsertWithin"><property name="wait" value="100ms"/></include>
    </select>

    <!-- A row that an upsert changes counts twice. -->
    <update id="lock" databaseId="mysql" timeout="5">
        insert into <include refid="table"/> values <include refid="rows"/>
        on duplicate key update CREATED_AT_ = current_timestamp(6)
    </update>

    <!-- The locking read also fails on a row that is not committed yet. The timeout is for one that is inserted just after it. -->
    <update id="tryLock" databaseId="mysql" timeout="1">
        insert into <include refid="table"/>
        select '#instance', '', k.ID_
        from (<foreach collection="many" item="id" separator=" union all ">select #{id} ID_</foreach>) k
        cross join (select count(*) ROWS_ from ${prefix}FLW_PUBSUB_LANE force index (PRIMARY)
            where CHANNEL_KEY_ = '#instance' and CHANNEL_TENANT_ID_ = '' and ORDER_KEY_ in
            <foreach collection="many" item="id" open="(" separator="," close=")">#{id}</foreach>
            for update nowait) existing on true
        on duplicate key update CREATED_AT_ = current_timestamp(6)
    </update>

    <!-- H2 waits for its LOCK_TIMEOUT. Changing that setting would make it compile all statements of the application anew. -->
    <sql id="merge">
        select ${many.size()} - count(*) from old table (
            merge into <include refid="table"/> key (CHANNEL_KEY_, CHANNEL_TENANT_ID_, ORDER_KEY_) values <include refid="rows"/>)
    </sql>

    <select id="lock" databaseId="h2" resultType="int" flushCache="true"><include refid="merge"/></select>

    <select id="tryLock" databaseId="h2" resultType="int" flushCache="true"><include refid="merge"/></select>

</mapper>
