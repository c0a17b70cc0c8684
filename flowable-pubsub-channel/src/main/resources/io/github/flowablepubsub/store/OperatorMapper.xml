<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE mapper PUBLIC "-//mybatis.org//DTD Mapper 3.0//EN" "http://mybatis.org/dtd/mybatis-3-mapper.dtd">
<mapper namespace="io.github.flowablepubsub.store.OperatorMapper">

    <!-- Without this hint, MySQL serves "order by ID_" from the primary key, and scans all finished rows. -->
    <sql id="byState"><if test="_databaseId == 'mysql'">force index (FLW_PUBSUB_INBOX_STATE)</if></sql>

    <!--
        This condition is always true, but PostgreSQL needs it to use its partial indexes instead of reading all
        finished rows.
    -->
    <sql id="partialIndex"><if test="_databaseId == 'postgres'">and ORDER_KEY_ >= ''</if></sql>

    <!-- The columns of an InboxMessage, in the order of its components. -->
    <sql id="inboxMessage">
        i.ID_, i.CHANNEL_KEY_, i.CHANNEL_TENANT_ID_, i.TENANT_ID_, i.MESSAGE_ID_, i.EVENT_KEY_, i.CORRELATION_KEY_, i.ORDER_KEY_,
            i.ORDERING_KEY_, i.STATE_, i.REASON_, i.ATTEMPTS_, i.DUPLICATES_,
            <include refid="pubsub.micros"><property name="column" value="i.PUBLISHED_AT_"/></include> PUBLISHED_AT_,
            <include refid="pubsub.micros"><property name="column" value="i.RECEIVED_AT_"/></include> RECEIVED_AT_,
            <include refid="pubsub.micros"><property name="column" value="i.NEXT_ATTEMPT_"/></include> NEXT_ATTEMPT_,
            <include refid="pubsub.micros"><property name="column" value="i.EXPIRES_AT_"/></include> EXPIRES_AT_,
            <include refid="pubsub.micros"><property name="column" value="i.FAILED_SINCE_"/></include> FAILED_SINCE_,
            <include refid="pubsub.micros"><property name="column" value="i.WAITING_SINCE_"/></include> WAITING_SINCE_,
            <include refid="pubsub.micros"><property name="column" value="i.ALARMED_AT_"/></include> ALARMED_AT_,
            <include refid="pubsub.micros"><property name="column" value="i.FINISHED_AT_"/></include> FINISHED_AT_,
            i.FINISHED_BY_, i.LAST_ERROR_, i.CLEARED_,
        case when i.STATE_ = 'PARKED' then (
            select j.ID_ from ${prefix}ACT_RU_DEADLETTER_JOB j
            where j.CORRELATION_ID_ = concat('flwpubsub', lpad(concat(i.ID_, ''), 19, '0')) limit 1) end JOB_ID_,
        <include refid="pubsub.clock"/> NOW_
        from ${prefix}FLW_PUBSUB_INBOX i
    </sql>

    <!--
        Selects the rows in the state "s". It is a literal, because PostgreSQL's generic plan can't use a partial index
        for one state. concat() turns a condition into a mere filter on rows found by another column: H2 and MariaDB
        would otherwise choose the wrong index, and sort.
    -->
    <sql id="inState">
        <if test="filter.correlationKey == null and filter.messageId == null and filter.reason == null"><include refid="byState"/></if> where
        <choose><when test="filter.correlationKey != null">concat(i.STATE_, '')</when><otherwise>i.STATE_</otherwise></choose> =
        <choose><when test="s.name() == 'OPEN'">'OPEN'</when><when test="s.name() == 'WAITING'">'WAITING'</when>
        <when test="s.name() == 'PARKED'">'PARKED'</when><when test="s.name() == 'DONE'">'DONE'</when>
        <otherwise>'DISCARDED'</otherwise></choose>
    </sql>

    <!-- Leaves out the discarded rows that no retry can reopen, as FilterVerdict.mayBeRevised does. -->
    <sql id="repairable">
        <if test="filter.reason != null and filter.reason.name() == 'FILTERED'">and (i.STATE_ != 'DISCARDED' or (i.CLEARED_ = 0
            and i.FINISHED_BY_ is null and coalesce(i.LAST_ERROR_, '') not like 'Discarded by a bean of the channel%'))</if>
    </sql>

    <!-- The conditions of a filter, apart from its states. -->
    <sql id="criteria">
        <if test="!filter.anyChannel()">and
            <choose><when test="filter.messageId != null">i.CHANNEL_KEY_</when>
            <otherwise>concat(i.CHANNEL_KEY_, '')</otherwise></choose> = #{filter.channelKey}</if>
        <if test="filter.channelTenantId != null">and i.CHANNEL_TENANT_ID_ = #{filter.channelTenantId}</if>
        <if test="filter.reason != null">and i.REASON_ = #{filter.reason}</if>
        <if test="filter.eventKey != null">and i.EVENT_KEY_ = #{filter.eventKey}</if>
        <if test="filter.correlationKey != null">and i.CORRELATION_KEY_ = #{filter.correlationKey}</if>
        <if test="filter.messageId != null">and i.MESSAGE_ID_ = #{filter.messageId}</if>
        <if test="filter.olderThan != null">and i.RECEIVED_AT_ &lt;= <include refid="pubsub.ago"><property name="micros" value="#{filter.olderThanMicros}"/></include></if>
        <if test="filter.newerThan != null">and i.RECEIVED_AT_ > <include refid="pubsub.ago"><property name="micros" value="#{filter.newerThanMicros}"/></include></if>
        <if test="filter.withoutKey">and coalesce(i.CORRELATION_KEY_, '') = ''</if>
        <if test="filter.errorText != null">and lower(regexp_replace(i.LAST_ERROR_, #{filter.framesPattern}, ''))
            like #{filter.errorPattern} escape '!'</if>
    </sql>

    <!--
        No index of PostgreSQL has all open or all waiting rows in id order. If there are many, it walks the primary
        key, through the finished rows. With "fewPages" it sorts the rows of the state instead.
    -->
    <select id="page" resultType="io.github.flowablepubsub.inbox.InboxMessage" flushCache="true">
        <include refid="pubsub.inUtc"/>
        <foreach collection="filter.states" item="s" index="n" separator=" union all ">
        select <include refid="pubsub.utcHint"/> * from (
            <bind name="sorted" value="fewPages == true and _databaseId == 'postgres' and (s.name() == 'OPEN' or s.name() == 'WAITING')"/>
            select <include refid="inboxMessage"/> <include refid="inState"/>
            <if test="newest">and i.ID_ &lt; #{after}</if><if test="!newest">and i.ID_ > #{after}</if>
            <if test="sorted or s.name() == 'OPEN'"><include refid="partialIndex"/></if>
            <include refid="criteria"/> <if test="onlyRepairable == true"><include refid="repairable"/></if>
            order by i.STATE_ <if test="newest">desc</if>, i.ID_ <if test="sorted">+ 0</if> <if test="newest">desc</if> limit #{limit}) p_${n}
        </foreach>
        order by 1 <if test="newest">desc</if> limit #{limit}
    </select>

    <select id="among" resultType="io.github.flowablepubsub.inbox.InboxMessage" flushCache="true">
        <include refid="pubsub.select"/> <include refid="inboxMessage"/>
        where i.ID_ <include refid="pubsub.inIds"/>
            and concat(i.STATE_, '') in <foreach collection="filter.states" item="s" open="(" separator="," close=")">#{s}</foreach>
        <include refid="criteria"/>
    </select>

    <!-- The columns of a Match, in the order of its components. -->
    <sql id="match">
        i.ID_, i.EVENT_KEY_, i.STATE_, i.REASON_, i.ATTEMPTS_,
        <include refid="pubsub.micros"><property name="column" value="i.NEXT_ATTEMPT_"/></include> NEXT_ATTEMPT_,
        <include refid="pubsub.micros"><property name="column" value="i.EXPIRES_AT_"/></include> EXPIRES_AT_,
        <include refid="pubsub.micros"><property name="column" value="i.FAILED_SINCE_"/></include> FAILED_SINCE_,
        <include refid="pubsub.micros"><property name="column" value="i.WAITING_SINCE_"/></include> WAITING_SINCE_
    </sql>

    <sql id="fromMatching">
        from ${prefix}FLW_PUBSUB_INBOX i
        <include refid="inState"/> <include refid="partialIndex"/> <include refid="criteria"/> <include refid="repairable"/>
    </sql>

    <select id="count" resultType="io.github.flowablepubsub.inbox.InboxCount" flushCache="true">
        <include refid="pubsub.select"/> EVENT_KEY_, STATE_, REASON_, count(*) MESSAGES_ from (
            <foreach collection="filter.states" item="s" index="n" separator=" union all ">
                select * from (select i.EVENT_KEY_, i.STATE_, i.REASON_ <include refid="fromMatching"/> limit #{limit}) c_${n}
            </foreach>) m
        group by EVENT_KEY_, STATE_, REASON_
    </select>

    <!-- "+ 0" keeps the planner from walking the primary key through the finished rows. -->
    <select id="matches" resultType="io.github.flowablepubsub.store.OperatorMapper$Match" flushCache="true">
        <include refid="pubsub.select"/> * from (
            <foreach collection="filter.states" item="s" separator=" union all ">
                select <include refid="match"/> <include refid="fromMatching"/>
            </foreach>) m
        order by ID_ + 0 <if test="newest">desc</if> limit #{limit}
    </select>

    <select id="keyedMatches" resultType="io.github.flowablepubsub.store.OperatorMapper$KeyedMatch" flushCache="true">
        <include refid="pubsub.select"/> * from (
            <foreach collection="filter.states" item="s" separator=" union all ">
                select <include refid="match"/>, i.CHANNEL_KEY_, i.CHANNEL_TENANT_ID_, i.TENANT_ID_, i.CORRELATION_KEY_,
                    <include refid="pubsub.micros"><property name="column" value="i.PUBLISHED_AT_"/></include> PUBLISHED_AT_
                <include refid="fromMatching"/> and i.ID_ + 0 > #{after} and i.ID_ + 0 &lt; #{before}
            </foreach>) m
        order by ID_ + 0 limit #{limit}
    </select>

    <select id="recentEvents" resultType="string" flushCache="true">
        select distinct EVENT_KEY_ from (
            select EVENT_KEY_ from ${prefix}FLW_PUBSUB_INBOX where CHANNEL_KEY_ = #{channel.key} and CHANNEL_TENANT_ID_ = #{channel.tenantId}
            order by CHANNEL_KEY_ desc, CHANNEL_TENANT_ID_ desc, MESSAGE_ID_ desc limit #{limit}) r
        where EVENT_KEY_ is not null
    </select>

    <select id="causeSecret" resultType="string" flushCache="true">
        select VALUE_ from ${prefix}ACT_GE_PROPERTY where NAME_ = 'pubsub.cause.secret'
    </select>

    <select id="message" resultType="io.github.flowablepubsub.inbox.InboxMessage" flushCache="true">
        <include refid="pubsub.select"/> <include refid="inboxMessage"/> where i.ID_ = #{id}
    </select>

    <select id="messages" resultType="io.github.flowablepubsub.inbox.InboxMessage" flushCache="true">
        <include refid="pubsub.select"/> <include refid="inboxMessage"/>
        where i.ID_ <include refid="pubsub.inIds"/>
    </select>

    <select id="content" resultType="io.github.flowablepubsub.inbox.InboxContent" flushCache="true">
        select PAYLOAD_, PAYLOAD_BYTES_, ATTRIBUTES_ from ${prefix}FLW_PUBSUB_INBOX where ID_ = #{id}
    </select>

    <sql id="group">
        CHANNEL_KEY_, CHANNEL_TENANT_ID_, STATE_, REASON_, count(*) MESSAGES_,
            <include refid="pubsub.micros"><property name="column" value="min(RECEIVED_AT_)"/></include> OLDEST_,
            max(ID_) NEWEST_, count(ALARMED_AT_) ALARMED_
        from (select CHANNEL_KEY_, CHANNEL_TENANT_ID_, STATE_, REASON_, RECEIVED_AT_, ID_, ALARMED_AT_ from ${prefix}FLW_PUBSUB_INBOX
            where STATE_ = '${state}' <include refid="partialIndex"/> order by STATE_ limit #{limit}) in_${state}
        group by CHANNEL_KEY_, CHANNEL_TENANT_ID_, STATE_, REASON_
    </sql>

    <select id="groups" resultType="io.github.flowablepubsub.inbox.InboxGroups$Group" flushCache="true">
        <include refid="pubsub.select"/> <include refid="group"><property name="state" value="OPEN"/></include>
        union all select <include refid="group"><property name="state" value="WAITING"/></include>
        union all select <include refid="group"><property name="state" value="PARKED"/></include>
    </select>

    <select id="groupsOf" resultType="io.github.flowablepubsub.inbox.InboxGroups$Group" flushCache="true">
        <include refid="pubsub.select"/> CHANNEL_KEY_, CHANNEL_TENANT_ID_, STATE_, REASON_, count(*) MESSAGES_,
            <include refid="pubsub.micros"><property name="column" value="min(RECEIVED_AT_)"/></include> OLDEST_, max(ID_) NEWEST_,
            count(ALARMED_AT_) ALARMED_
        from (select CHANNEL_KEY_, CHANNEL_TENANT_ID_, STATE_, REASON_, RECEIVED_AT_, ID_, ALARMED_AT_ from ${prefix}FLW_PUBSUB_INBOX
            where CHANNEL_KEY_ = #{channel.key} and CHANNEL_TENANT_ID_ = #{channel.tenantId} and STATE_ = '${state}' and <include refid="pubsub.anyOrderKey"/>
            limit #{limit}) g
        group by CHANNEL_KEY_, CHANNEL_TENANT_ID_, STATE_, REASON_
    </select>

    <select id="lastDay" resultType="io.github.flowablepubsub.inbox.InboxGroups$Hour" flushCache="true">
        <include refid="pubsub.select"/> AT_ - mod(AT_, 3600000000) HOUR_, STATE_, count(*) MESSAGES_ from (
            select <include refid="pubsub.micros"><property name="column" value="RECEIVED_AT_"/></include> AT_, STATE_
            from ${prefix}FLW_PUBSUB_INBOX order by ID_ desc limit #{limit}) r
        where AT_ > <include refid="pubsub.clock"/> - 86400000000
        group by AT_ - mod(AT_, 3600000000), STATE_
    </select>

    <!-- Selects the messages that precede a given message in its lane. -->
    <sql id="older">
        select i.ID_, i.PUBLISHED_AT_ from ${prefix}FLW_PUBSUB_INBOX i
        where i.CHANNEL_KEY_ = #{lane.channel.key} and i.CHANNEL_TENANT_ID_ = #{lane.channel.tenantId}
            and i.ORDER_KEY_ = #{lane.orderKey}
            and i.PUBLISHED_AT_ &lt;= <include refid="pubsub.instant"><property name="parameter" value="publishedAt"/></include>
            and (i.PUBLISHED_AT_ &lt; <include refid="pubsub.instant"><property name="parameter" value="publishedAt"/></include>
                or i.ID_ &lt; #{id})
    </sql>

    <!-- Limits a query on one lane and state to its oldest message. -->
    <sql id="first">
        order by i.CHANNEL_KEY_, i.CHANNEL_TENANT_ID_, i.STATE_, i.ORDER_KEY_, i.PUBLISHED_AT_, i.ID_ limit 1
    </sql>

    <select id="blocker" resultType="long" flushCache="true">
        <include refid="pubsub.select"/> b.ID_ from (
            select * from (<include refid="older"/> and i.STATE_ = 'OPEN' <include refid="first"/>) o
            union all
            select * from (<include refid="older"/> and i.STATE_ = 'WAITING' and i.EVENT_KEY_ = #{eventKey,jdbcType=VARCHAR}
                and <include refid="io.github.flowablepubsub.store.InboxMapper.keepsPlace"><property name="row" value="i"/></include>
                <include refid="first"/>) w) b
        order by b.PUBLISHED_AT_, b.ID_ limit 1
    </select>

    <select id="parkedAndJobs" resultType="io.github.flowablepubsub.store.OperatorMapper$ParkedOrJob" flushCache="true">
        select ID_, CHANNEL_KEY_, CHANNEL_TENANT_ID_, EVENT_KEY_, null JOB_ from (
            select ID_, CHANNEL_KEY_, CHANNEL_TENANT_ID_, EVENT_KEY_ from ${prefix}FLW_PUBSUB_INBOX <include refid="byState"/>
            where STATE_ = 'PARKED' and ID_ > #{afterRow}
            order by STATE_, ID_ <include refid="pubsub.limit"/>) parked
        union all
        select 0, '', '', null, CORRELATION_ID_ from (
            select CORRELATION_ID_ from ${prefix}ACT_RU_DEADLETTER_JOB
            where CORRELATION_ID_ > #{afterJob} and CORRELATION_ID_ &lt;= #{lastJob}
            order by CORRELATION_ID_ <include refid="pubsub.limit"/>) jobs
    </select>

    <select id="lockParked" resultType="long" flushCache="true">
        select ID_ from ${prefix}FLW_PUBSUB_INBOX
        where ID_ = #{id} and <include refid="pubsub.unindexed"><property name="column" value="STATE_"/></include> = 'PARKED'
        for update skip locked
    </select>

    <!--
        <include refid="pubsub.anyOrderKey"/> holds for every row. It implies the condition of PostgreSQL's partial indexes, and so lets
        the planner use them. A plain "is not null" does not reliably do that.
    -->
    <select id="countUnfinished" resultType="io.github.flowablepubsub.store.OperatorMapper$Count" flushCache="true">
        <foreach collection="channels" item="c" index="i" separator=" union all ">
        select max(CHANNEL_KEY_) CHANNEL_KEY_, 'OPEN' STATE_, count(*) ROWS_ from (
            select CHANNEL_KEY_ from <include refid="pubsub.openByLane"><property name="row" value="i"/></include>
            where CHANNEL_KEY_ = #{c.key} and CHANNEL_TENANT_ID_ = #{c.tenantId}
                and STATE_ = 'OPEN' and <include refid="pubsub.anyOrderKey"/>
            order by CHANNEL_KEY_, CHANNEL_TENANT_ID_, STATE_, ORDER_KEY_ <include refid="pubsub.limit"/>) o_${i} having count(*) > 0
        union all
        select max(CHANNEL_KEY_) CHANNEL_KEY_, 'WAITING' STATE_, count(*) ROWS_ from (
            select CHANNEL_KEY_ from <include refid="pubsub.waitingByLane"><property name="row" value="i"/></include>
            where CHANNEL_KEY_ = #{c.key} and CHANNEL_TENANT_ID_ = #{c.tenantId}
                and STATE_ = 'WAITING' and <include refid="pubsub.anyOrderKey"/>
            order by CHANNEL_KEY_, CHANNEL_TENANT_ID_, STATE_, ORDER_KEY_ <include refid="pubsub.limit"/>) w_${i} having count(*) > 0
        </foreach>
    </select>

    <select id="countParked" resultType="io.github.flowablepubsub.store.OperatorMapper$Count" flushCache="true">
        <foreach collection="channels" item="c" index="i" separator=" union all ">
            select max(CHANNEL_KEY_) CHANNEL_KEY_, 'PARKED' STATE_, count(*) ROWS_ from (
                select CHANNEL_KEY_ from ${prefix}FLW_PUBSUB_INBOX
                <if test="_databaseId == 'mysql'">force index (FLW_PUBSUB_INBOX_LANE)</if>
                where CHANNEL_KEY_ = #{c.key} and CHANNEL_TENANT_ID_ = #{c.tenantId} and STATE_ = 'PARKED' and <include refid="pubsub.anyOrderKey"/>
                order by CHANNEL_KEY_, CHANNEL_TENANT_ID_, STATE_, ORDER_KEY_ limit #{limit}) p_${i}
            having count(*) > 0
        </foreach>
    </select>

    <!-- The time since AT_ in microseconds, by the database's clock. -->
    <sql id="age"><include refid="pubsub.clock"/> - <include refid="pubsub.micros"><property name="column" value="AT_"/></include> AGE_</sql>

    <!--
        The reason is a literal: with a generic plan, PostgreSQL may scan the whole table for a reason that no row has.
    -->
    <sql id="oldestWaiting">
        union all select 'WAITING' STATE_, <include refid="age"/> from (
            select RECEIVED_AT_ AT_ from ${prefix}FLW_PUBSUB_INBOX
            <if test="_databaseId == 'mysql'">force index (FLW_PUBSUB_INBOX_WALK)</if>
            where STATE_ = 'WAITING' and ID_ > 0 and REASON_ = '${reason}' and COPY_OF_ is null
            order by STATE_, REASON_, ID_ limit 1) w_${reason}
    </sql>

    <sql id="isNotPaused">
        not exists (select 1 from ${prefix}FLW_PUBSUB_PAUSE p
            where p.CHANNEL_KEY_ = #{c.key} and p.CHANNEL_TENANT_ID_ = #{c.tenantId} and p.SCOPE_ is not null)
    </sql>

    <select id="oldest" resultType="io.github.flowablepubsub.store.OperatorMapper$Oldest" flushCache="true">
        <include refid="pubsub.select"/> 'PARKED' STATE_, <include refid="age"/> from (
            select RECEIVED_AT_ AT_ from ${prefix}FLW_PUBSUB_INBOX <include refid="byState"/> where STATE_ = 'PARKED'
            order by STATE_, ID_ limit 1) p
        <include refid="oldestWaiting"><property name="reason" value="NO_MATCH"/></include>
        <include refid="oldestWaiting"><property name="reason" value="NO_EVENT_DEFINITION"/></include>
        <include refid="oldestWaiting"><property name="reason" value="SUSPENDED"/></include>
        <include refid="oldestWaiting"><property name="reason" value="HELD_BACK"/></include>
        <foreach collection="channels" item="c" index="i">
        union all select 'OPEN' STATE_, <include refid="age"/> from (
            select NEXT_ATTEMPT_ AT_ from ${prefix}FLW_PUBSUB_INBOX
            where CHANNEL_KEY_ = #{c.key} and CHANNEL_TENANT_ID_ = #{c.tenantId}
                and STATE_ = 'OPEN' and NEXT_ATTEMPT_ >= <include refid="pubsub.time"><property name="micros" value="0"/></include>
                and <include refid="isNotPaused"/>
            order by CHANNEL_KEY_, CHANNEL_TENANT_ID_, STATE_, NEXT_ATTEMPT_ limit 1) o_${i}
        </foreach>
    </select>

    <select id="oldestUnscheduled" resultType="io.github.flowablepubsub.store.OperatorMapper$Oldest" flushCache="true">
        <include refid="pubsub.select"/> 'OPEN' STATE_, <include refid="age"/> from (
            <foreach collection="channels" item="c" index="i" separator=" union all ">
            select greatest(min(UNSCHEDULED_), coalesce(min(FAILED_SINCE_), min(UNSCHEDULED_))) AT_ from (
                select ORDER_KEY_, FAILED_SINCE_, case when NEXT_ATTEMPT_ is null or REASON_ = 'YIELDING' then RECEIVED_AT_ end UNSCHEDULED_
                from <include refid="pubsub.openByLane"><property name="row" value="i"/></include>
                where CHANNEL_KEY_ = #{c.key} and CHANNEL_TENANT_ID_ = #{c.tenantId}
                    and STATE_ = 'OPEN' and <include refid="pubsub.anyOrderKey"/> and <include refid="isNotPaused"/>
                order by CHANNEL_KEY_, CHANNEL_TENANT_ID_, STATE_, ORDER_KEY_, PUBLISHED_AT_, ID_
                <include refid="pubsub.limit"/>) o_${i}
            group by ORDER_KEY_ having count(UNSCHEDULED_) > 0
            </foreach>
        ) l order by AT_ limit 1
    </select>

    <sql id="scheduled">
        select CHANNEL_KEY_, REASON_, ATTEMPTS_, RECEIVED_AT_, WAITING_SINCE_, FAILED_SINCE_ from ${prefix}FLW_PUBSUB_INBOX
        where CHANNEL_KEY_ = #{c.key} and CHANNEL_TENANT_ID_ = #{c.tenantId} and STATE_ = 'OPEN' and <include refid="isNotPaused"/>
    </sql>

    <sql id="firstByNextAttempt">
        order by CHANNEL_KEY_, CHANNEL_TENANT_ID_, STATE_, NEXT_ATTEMPT_ <include refid="pubsub.limit"/>
    </sql>

    <!--
        Rows in backoff are read apart from the longest due ones, so that a backlog can't hide them. A running retry
        has the reason IN_WORK. If its row has never waited, all of its earlier attempts were failures.
    -->
    <select id="longestFailing" resultType="io.github.flowablepubsub.store.OperatorMapper$Failing" flushCache="true">
        <include refid="pubsub.select"/> CHANNEL_KEY_, KIND_, <include refid="age"/> from (
            select CHANNEL_KEY_, KIND_, min(SINCE_) AT_ from (
                select CHANNEL_KEY_, coalesce(FAILED_SINCE_, RECEIVED_AT_) SINCE_,
                    case when FAILED_SINCE_ is null then 'INFRASTRUCTURE_FAILED' else 'PROCESS_FAILED' end KIND_
                from (
                    <foreach collection="channels" item="c" index="i" separator=" union all ">
                    select * from (<include refid="scheduled"/>
                        and NEXT_ATTEMPT_ > current_timestamp(6) <include refid="firstByNextAttempt"/>) b_${i}
                    union all select * from (<include refid="scheduled"/>
                        and NEXT_ATTEMPT_ >= <include refid="pubsub.time"><property name="micros" value="0"/></include>
                        <include refid="firstByNextAttempt"/>) d_${i}
                    </foreach>) s
                where REASON_ in ('PROCESS_FAILED', 'INFRASTRUCTURE_FAILED', 'IN_WORK')
                    and (FAILED_SINCE_ is not null and ATTEMPTS_ > 0
                        or ATTEMPTS_ > 3 and (REASON_ = 'INFRASTRUCTURE_FAILED' or WAITING_SINCE_ is null))) f
            group by CHANNEL_KEY_, KIND_) g
    </select>

    <select id="nextChannelKey" resultType="string" flushCache="true">
        select CHANNEL_KEY_ from ${prefix}FLW_PUBSUB_INBOX where CHANNEL_KEY_ > #{after}
        order by CHANNEL_KEY_, CHANNEL_TENANT_ID_, MESSAGE_ID_ limit 1
    </select>

    <sql id="laterTenants">
        from ${prefix}FLW_PUBSUB_INBOX where CHANNEL_KEY_ = #{key}
        <if test="after != null">and CHANNEL_TENANT_ID_ > #{after}</if>
    </sql>

    <!-- MariaDB 10 sorts all the channel's rows for the "order by", and H2 reads them all for min(). -->
    <select id="nextTenant" resultType="string" flushCache="true">
        <choose>
            <when test="_databaseId == 'mysql'">select min(CHANNEL_TENANT_ID_) <include refid="laterTenants"/></when>
            <otherwise>
                select CHANNEL_TENANT_ID_ <include refid="laterTenants"/>
                order by CHANNEL_KEY_, CHANNEL_TENANT_ID_, MESSAGE_ID_ limit 1
            </otherwise>
        </choose>
    </select>
</mapper>
