<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE mapper PUBLIC "-//mybatis.org//DTD Mapper 3.0//EN" "http://mybatis.org/dtd/mybatis-3-mapper.dtd">
<mapper namespace="io.github.flowablepubsub.store.TimerMapper">

    <!-- The lock owner of a held timer. Stored format: never reword. -->
    <sql id="owner">'pubsub-timer-hold'</sql>

    <!-- Flowable 6.8 has no index on a subscription's instance, so the executions lead. -->
    <sql id="tokensBy">
        select e.ID_, coalesce(e.PARENT_ID_, e.SUPER_EXEC_) PARENT_, e.PROC_INST_ID_, e.PROC_DEF_ID_, e.ACT_ID_,
            coalesce(e.TENANT_ID_, '') TENANT_, s.EVENT_TYPE_, s.EVENT_NAME_, s.CONFIGURATION_
        from ${prefix}ACT_RU_EXECUTION e
        <include refid="pubsub.lookUp">
            <property name="table" value="ACT_RU_EVENT_SUBSCR"/><property name="row" value="s"/>
            <property name="on" value="s.EXECUTION_ID_ = e.ID_ and s.EVENT_TYPE_ not in ('signal', 'compensate', 'variable')"/>
        </include>
        where e.${by} = #{id}
    </sql>

    <select id="tokens" resultType="io.github.flowablepubsub.store.TimerMapper$Token" flushCache="true">
        <choose>
            <when test="reach.name() == 'CHILDREN'">
                <include refid="tokensBy"><property name="by" value="ID_"/></include>
                union all <include refid="tokensBy"><property name="by" value="PARENT_ID_"/></include>
            </when>
            <when test="reach.name() == 'INSTANCE'">
                <include refid="tokensBy"><property name="by" value="PROC_INST_ID_"/></include>
            </when>
            <when test="reach.name() == 'CASE'">
                select p.ID_, p.STAGE_INST_ID_, p.CASE_INST_ID_, p.CASE_DEF_ID_, p.ITEM_DEFINITION_ID_,
                    coalesce(s.TENANT_ID_, '') TENANT_, s.EVENT_TYPE_, s.EVENT_NAME_, s.CONFIGURATION_
                from ${prefix}ACT_RU_EVENT_SUBSCR s
                <include refid="pubsub.lookUp">
                    <property name="table" value="ACT_CMMN_RU_PLAN_ITEM_INST"/><property name="row" value="p"/>
                    <property name="on" value="p.ID_ = s.SUB_SCOPE_ID_"/>
                </include>
                where s.SCOPE_ID_ = #{id} and s.SCOPE_TYPE_ = 'cmmn' and concat(p.STATE_, '') = 'available'
            </when>
            <otherwise><include refid="tokensBy"><property name="by" value="ROOT_PROC_INST_ID_"/></include></otherwise>
        </choose>
    </select>

    <sql id="cameInTime">
        CHANNEL_TENANT_ID_ = #{channel.tenantId} and EVENT_KEY_ = #{event}
        and PUBLISHED_AT_ &lt; <include refid="pubsub.instant"><property name="parameter" value="before"/></include>
        <if test="tenant != null">and TENANT_ID_ in ('', #{tenant})</if>
    </sql>

    <select id="openOfEvent" resultType="long" flushCache="true">
        <include refid="pubsub.select"/> ID_ from <include refid="pubsub.openByLane"><property name="row" value="r"/></include>
        where CHANNEL_KEY_ = #{channel.key} and STATE_ = 'OPEN' and <include refid="pubsub.anyOrderKey"/>
            and <include refid="cameInTime"/>
        limit 1
    </select>

    <sql id="version">
        <include refid="pubsub.select"/> ID_, STATE_,
            <include refid="pubsub.timestamp"><property name="column" value="NEXT_ATTEMPT_"/></include> NEXT_
        from ${prefix}FLW_PUBSUB_INBOX i
    </sql>

    <!-- The "case" and concat() leave the planner only the index on the key. -->
    <select id="unfinishedWithKey" resultType="io.github.flowablepubsub.store.TimerMapper$RowVersion" flushCache="true">
        <include refid="version"/>
        where CORRELATION_KEY_ in <foreach collection="keys" item="v" open="(" separator="," close=")">#{v}</foreach>
            and concat(CHANNEL_KEY_, '') = #{channel.key} and <include refid="cameInTime"/>
            and case when STATE_ = 'OPEN' then 1 when COPY_OF_ is not null then 0
                when STATE_ = 'WAITING' and (REASON_ &lt;&gt; 'NO_MATCH'
                    or NEXT_ATTEMPT_ &lt;= <include refid="pubsub.instant"><property name="parameter" value="offeredBy"/></include>) then 1
                when STATE_ = 'PARKED' and <include refid="io.github.flowablepubsub.store.OrderMapper.parkedForWait">
                    <property name="within" value="parkedWithin"/></include> then 1
                else 0 end = 1
        limit 1
    </select>

    <select id="versions" resultType="io.github.flowablepubsub.store.TimerMapper$RowVersion" flushCache="true">
        <include refid="version"/>
        where ID_ in <foreach collection="rows" item="v" open="(" separator="," close=")">#{v}</foreach>
    </select>

    <sql id="pendingTimer">
        union all select coalesce(j.EXECUTION_ID_, j.SUB_SCOPE_ID_) TOKEN_, j.HANDLER_TYPE_,
            (select x.PARENT_ID_ from ${prefix}ACT_RU_EXECUTION x where x.ID_ = j.EXECUTION_ID_) SCOPE_,
            j.DUEDATE_, j.CREATE_TIME_, case when j.LOCK_OWNER_ = <include refid="owner"/> then 1 else 0 end HELD_
    </sql>

    <!-- The "case" keeps the planner from using the index on the due date. -->
    <sql id="wasDue">
        case when j.HANDLER_TYPE_ in ('trigger-timer', 'cmmn-trigger-timer') and j.DUEDATE_ &lt; #{before} then 1 else 0 end = 1
    </sql>

    <sql id="dueIn">
        <foreach collection="instances" item="v">
            <include refid="pendingTimer"/> from ${prefix}${table} j where j.PROCESS_INSTANCE_ID_ = #{v} and <include refid="wasDue"/>
        </foreach>
        <foreach collection="roots" item="v">
            <include refid="pendingTimer"/> from ${prefix}ACT_RU_EXECUTION e
            <include refid="pubsub.lookUp">
                <property name="row" value="j"/><property name="on" value="j.EXECUTION_ID_ = e.ID_"/>
            </include>
            where e.ROOT_PROC_INST_ID_ = #{v} and <include refid="wasDue"/>
        </foreach>
        <foreach collection="cases" item="v">
            <include refid="pendingTimer"/> from ${prefix}${table} j
            where j.SCOPE_ID_ = #{v} and j.SCOPE_TYPE_ = 'cmmn' and <include refid="wasDue"/>
        </foreach>
    </sql>

    <!-- One statement, so that a timer which moves from one table to the other is seen. -->
    <select id="dueBefore" resultType="io.github.flowablepubsub.store.TimerMapper$PendingTimer" flushCache="true">
        <trim prefixOverrides="union all">
            <include refid="dueIn"><property name="table" value="ACT_RU_TIMER_JOB"/></include>
            <include refid="dueIn"><property name="table" value="ACT_RU_JOB"/></include>
        </trim>
        order by 4, 1
    </select>

    <select id="announcement" resultType="io.github.flowablepubsub.store.TimerMapper$Announcement" flushCache="true">
        <include refid="pubsub.select"/> VALUE_, REV_, <include refid="pubsub.clock"/> NOW_
        from ${prefix}ACT_GE_PROPERTY where NAME_ = #{property}
    </select>

    <update id="announce">
        <include refid="pubsub.update"/> ${prefix}ACT_GE_PROPERTY
        set VALUE_ = concat(<include refid="pubsub.clock"/>, ''), REV_ = #{node} where NAME_ = #{property}
    </update>

    <insert id="announceFirst">
        <include refid="pubsub.insert"/> into ${prefix}ACT_GE_PROPERTY (NAME_, VALUE_, REV_)
        values (#{property}, concat(<include refid="pubsub.clock"/>, ''), #{node})
    </insert>

    <sql id="instances"><foreach collection="instances" item="v" open="(" separator="," close=")">#{v}</foreach></sql>

    <select id="held" resultType="io.github.flowablepubsub.store.TimerMapper$Timer" flushCache="true">
        select ID_, coalesce(EXECUTION_ID_, SUB_SCOPE_ID_) TOKEN_, HANDLER_TYPE_,
            coalesce(PROCESS_INSTANCE_ID_, SCOPE_ID_) INSTANCE_, DUEDATE_, LOCK_EXP_TIME_
        from ${prefix}ACT_RU_JOB
        where LOCK_OWNER_ = <include refid="owner"/> and LOCK_EXP_TIME_ is not null and DUEDATE_ is not null
        <if test="instances != null">
            and ID_ in (select ID_ from (
                select ID_ from ${prefix}ACT_RU_JOB where PROCESS_INSTANCE_ID_ in <include refid="instances"/>
                union all select ID_ from ${prefix}ACT_RU_JOB where SCOPE_ID_ in <include refid="instances"/>) j)
        </if>
        order by DUEDATE_, ID_
    </select>

    <update id="hold">
        update ${prefix}ACT_RU_JOB set LOCK_OWNER_ = <include refid="owner"/>, LOCK_EXP_TIME_ = #{until}
        where ID_ = #{job} and REV_ = #{revision}
    </update>

    <update id="extend">
        update ${prefix}ACT_RU_JOB set LOCK_EXP_TIME_ = #{until} where ID_ = #{job} and LOCK_OWNER_ = <include refid="owner"/>
    </update>

    <update id="release">
        update ${prefix}ACT_RU_JOB set LOCK_OWNER_ = null, LOCK_EXP_TIME_ = null, CREATE_TIME_ = #{now}
        where ID_ = #{job} and LOCK_OWNER_ = <include refid="owner"/>
    </update>
</mapper>
