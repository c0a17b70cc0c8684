<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE mapper PUBLIC "-//mybatis.org//DTD Mapper 3.0//EN" "http://mybatis.org/dtd/mybatis-3-mapper.dtd">
<!--
    An upsert locks a row whether or not it exists. No database can skip a locked row in an insert, so each limits the
    wait in its own way. The 5 and 45 seconds are those of InstanceLockMapper.LockTimeout.
-->
<mapper namespace="io.github.flowablepubsub.store.InstanceLockMapper">

    <sql id="table">${prefix}FLW_PUBSUB_LANE (CHANNEL_KEY_, CHANNEL_TENANT_ID_, ORDER_KEY_)</sql>

    <!-- Sets lock_timeout for the insert alone. "where false" locks an existing row without writing it. -->
    <sql id="upsertWithin">
        with setting as materialized (select current_setting('lock_timeout') BEFORE_, set_config('lock_timeout', '${wait}', true)),
        locked as (
            insert into <include refid="table"/> select '#instance', '', #{instance} from setting
            on conflict (CHANNEL_KEY_, CHANNEL_TENANT_ID_, ORDER_KEY_) do update set ORDER_KEY_ = excluded.ORDER_KEY_ where false
            returning 1)
        select ROWS_, set_config('lock_timeout', BEFORE_, true) from setting, (select count(*) ROWS_ from locked) inserted
    </sql>

    <select id="tryLock" databaseId="postgres" resultType="int" flushCache="true">
        <include refid="upsertWithin"><property name="wait" value="100ms"/></include>
    </select>

    <select id="lockAfterShortWait" databaseId="postgres" resultType="int" flushCache="true">
        <include refid="upsertWithin"><property name="wait" value="5s"/></include>
    </select>

    <select id="lockAfterLongWait" databaseId="postgres" resultType="int" flushCache="true">
        <include refid="upsertWithin"><property name="wait" value="45s"/></include>
    </select>

    <!-- The update count is 1 for a new row, and 2 for a row that the upsert changes. -->
    <sql id="upsert">
        insert into <include refid="table"/> values ('#instance', '', #{instance})
        on duplicate key update CREATED_AT_ = current_timestamp(6)
    </sql>

    <!-- The locking read also fails on a row that is not committed yet. The timeout is for one that is inserted just after it. -->
    <update id="tryLock" databaseId="mysql" timeout="1">
        insert into <include refid="table"/>
        select '#instance', '', #{instance}
        from (select count(*) ROWS_ from ${prefix}FLW_PUBSUB_LANE force index (PRIMARY)
            where CHANNEL_KEY_ = '#instance' and CHANNEL_TENANT_ID_ = '' and ORDER_KEY_ = #{instance}
            for update nowait) existing
        on duplicate key update CREATED_AT_ = current_timestamp(6)
    </update>

    <update id="lockAfterShortWait" databaseId="mysql" timeout="5"><include refid="upsert"/></update>

    <update id="lockAfterLongWait" databaseId="mysql" timeout="45"><include refid="upsert"/></update>

    <!-- H2 waits for its LOCK_TIMEOUT. Changing that setting would make it compile all statements of the application anew. -->
    <sql id="merge">
        select 1 - count(*) from old table (
            merge into <include refid="table"/> key (CHANNEL_KEY_, CHANNEL_TENANT_ID_, ORDER_KEY_) values ('#instance', '', #{instance}))
    </sql>

    <select id="tryLock" databaseId="h2" resultType="int" flushCache="true"><include refid="merge"/></select>

    <select id="lockAfterShortWait" databaseId="h2" resultType="int" flushCache="true"><include refid="merge"/></select>

    <select id="lockAfterLongWait" databaseId="h2" resultType="int" flushCache="true"><include refid="merge"/></select>

    <!-- Statements, because a connection that takes part in a JTA transaction refuses JDBC's savepoint methods. -->
    <update id="setSavepoint" statementType="STATEMENT">savepoint FLW_PUBSUB_LOCK</update>

    <update id="rollBackToSavepoint" statementType="STATEMENT">rollback to savepoint FLW_PUBSUB_LOCK</update>

    <update id="releaseSavepoint" statementType="STATEMENT">release savepoint FLW_PUBSUB_LOCK</update>

</mapper>
