<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE mapper PUBLIC "-//mybatis.org//DTD Mapper 3.0//EN" "http://mybatis.org/dtd/mybatis-3-mapper.dtd">
<mapper namespace="io.github.flowablepubsub.store.InboxMapper">

    <resultMap id="orderKey" type="string"/>
    <resultMap id="row" type="io.github.flowablepubsub.store.InboxRow"/>

    <select id="known" resultType="io.github.flowablepubsub.store.InboxMapper$Known" flushCache="true" lang="io.github.flowablepubsub.store.ManyValues">
        <include refid="pubsub.select"/> MESSAGE_ID_,
            <include refid="pubsub.micros"><property name="column" value="PUBLISHED_AT_"/></include> PUBLISHED_AT_
        from <include refid="pubsub.messagesById"><property name="columns" value="MESSAGE_ID_, PUBLISHED_AT_"/></include>
    </select>

    <insert id="insert" parameterType="io.github.flowablepubsub.store.KeyedMessage" lang="io.github.flowablepubsub.store.ManyValues">
        <include refid="pubsub.insert"/> into ${prefix}FLW_PUBSUB_INBOX (
            CHANNEL_KEY_, CHANNEL_TENANT_ID_, TENANT_ID_, MESSAGE_ID_, BODY_HASH_, EVENT_KEY_, CORRELATION_KEY_, ORDER_KEY_,
            ATTEMPTS_, NEXT_ATTEMPT_, PAYLOAD_, PAYLOAD_BYTES_, ATTRIBUTES_, ORDERING_KEY_, PUBLISHED_AT_, RECEIVED_AT_,
            DUPLICATES_, STATE_, REASON_, LAST_ERROR_, DEDUP_KEY_, MATCH_KEY_, RESEND_HASH_, ENTERED_KEY_, FINISHED_AT_, RECHECK_)
        values (#{message.channel.key}, #{message.channel.tenantId}, #{message.tenantId}, #{message.messageId}, #{message.bodyHash}, #{message.eventKey,jdbcType=VARCHAR},
            #{message.correlationKey,jdbcType=VARCHAR}, #{message.orderKey},
            case when #{message.state} = 'DISCARDED' then 1 else 0 end,
            current_timestamp(6), #{message.content.text,jdbcType=VARCHAR}, #{message.content.bytes,javaType=_byte[],jdbcType=BINARY},
            #{message.content.attributes}, #{message.orderingKey,jdbcType=VARCHAR},
            <include refid="pubsub.instant"><property name="parameter" value="message.publishedAt"/></include>, current_timestamp(6),
            0, #{message.state}, #{message.reason,jdbcType=VARCHAR},
            #{message.error,jdbcType=VARCHAR,typeHandler=io.github.flowablepubsub.store.TextTypeHandler$ForError}, #{message.dedupKey,jdbcType=VARCHAR},
            #{matchKey}, #{resendHash,jdbcType=VARCHAR}, #{enteredKey,jdbcType=VARCHAR},
            case when #{message.state} = 'DISCARDED' then current_timestamp(6) end,
            case when #{message.state} = 'OPEN'
                and #{message.error,jdbcType=VARCHAR,typeHandler=io.github.flowablepubsub.store.TextTypeHandler$ForError} &lt;&gt; '' then 'KEYS' end)
    </insert>

    <!--
        A row's Recheck. A retry, also by SQL, shows only as a reason beside zero attempts, so each statement that
        overwrites either must store this value. It comes first, because MySQL assigns from left to right.
    -->
    <sql id="recheck">
        case when ATTEMPTS_ &lt;&gt; 0 or REASON_ is null or REASON_ in ('HELD_BACK', 'IN_WORK') then RECHECK_
            when REASON_ = 'DUPLICATE_CONFLICT' then 'ACCEPTED' when REASON_ = 'LEFTOVER' then 'NEW_COPIES' else 'COPIES' end
    </sql>

    <!-- Whether a waiting or parked "row" keeps its place in the order. A suspected resend does only while it is held back. -->
    <sql id="keepsPlace">(${row}.COPY_OF_ is null or concat(${row}.REASON_, '') = 'HELD_BACK')</sql>

    <sql id="publication">
        MESSAGE_ID_, <include refid="pubsub.micros"><property name="column" value="PUBLISHED_AT_"/></include> PUBLISHED_AT_,
            coalesce(ORIGINAL_HASH_, BODY_HASH_) BODY_HASH_, coalesce(ORIGINAL_ATTRIBUTES_, ATTRIBUTES_) ATTRIBUTES_, CLEARED_
        from ${prefix}FLW_PUBSUB_INBOX where CHANNEL_KEY_ = #{channel.key} and CHANNEL_TENANT_ID_ = #{channel.tenantId}
    </sql>

    <select id="publications" resultType="io.github.flowablepubsub.store.InboxMapper$Publication" flushCache="true">
        <include refid="pubsub.select"/> <include refid="publication"/> and MESSAGE_ID_ = #{id}
        union all
        select <include refid="publication"/> and MESSAGE_ID_ between #{first} and #{last}
    </select>

    <!-- A row that was discarded for lack of a receiver. No operator chose that, so it blocks no later copy. -->
    <sql id="isUnreceived">
        ${row}.STATE_ = 'DISCARDED' and ${row}.REASON_ in ('NO_MATCH', 'NO_EVENT_DEFINITION') and ${row}.FINISHED_BY_ is null
    </sql>

    <!-- A filtered row that can't be retried any more. -->
    <sql id="isFilteredAndCleared">
        ${row}.STATE_ = 'DISCARDED' and ${row}.REASON_ = 'FILTERED' and ${row}.FINISHED_BY_ is null and ${row}.CLEARED_ = 1
    </sql>

    <!-- The "case" keeps the planner from using an index on STATE_, which would read all of a channel's discarded rows. -->
    <select id="unreceived" resultType="io.github.flowablepubsub.store.CleanupMapper$Finished" flushCache="true" lang="io.github.flowablepubsub.store.ManyValues">
        select ID_, MESSAGE_ID_, DEDUP_KEY_ from <include refid="pubsub.messagesById"><property name="columns" value="*"/></include>
            and case when <include refid="isUnreceived"><property name="row" value="r"/></include> then 1
                when <include refid="isFilteredAndCleared"><property name="row" value="r"/></include>
                    and r.DEDUP_KEY_ is null then 1 else 0 end = 1
    </select>

    <!-- The condition on MESSAGE_ID_ skips a row that another node has just released. -->
    <update id="releaseMessageIds">
        update ${prefix}FLW_PUBSUB_INBOX set MESSAGE_ID_ = concat(MESSAGE_ID_, '#discarded-', ID_) where ID_ in
        <foreach collection="rows" item="r" open="(" separator="," close=")">#{r.id}</foreach>
        and MESSAGE_ID_ in
        <foreach collection="rows" item="r" open="(" separator="," close=")">#{r.messageId}</foreach>
    </update>

    <!-- A suspected resend that gets its deduplication key first is the one to deliver: the other becomes its duplicate. -->
    <update id="rekey">
        update ${prefix}FLW_PUBSUB_INBOX
        set RECHECK_ = nullif(RECHECK_, 'KEYS'), TENANT_ID_ = #{message.tenantId}, EVENT_KEY_ = #{message.eventKey,jdbcType=VARCHAR},
            CORRELATION_KEY_ = #{message.correlationKey,jdbcType=VARCHAR}, ORDER_KEY_ = #{message.orderKey},
            ENTERED_KEY_ = case when ENTERED_KEY_ is not null then #{message.correlationKey,jdbcType=VARCHAR} end
            <if test="message.dedupKey() != null">
                , COPY_OF_ = case when DEDUP_KEY_ is not null then COPY_OF_ end,
                DEDUP_KEY_ = #{message.dedupKey}, BODY_HASH_ = #{message.bodyHash}
            </if>
        where ID_ = #{id}
    </update>

    <select id="lockMessages" resultType="io.github.flowablepubsub.store.InboxMapper$Locked" flushCache="true" lang="io.github.flowablepubsub.store.ManyValues">
        select ID_, MESSAGE_ID_ from <include refid="pubsub.messagesById"><property name="columns" value="ID_, MESSAGE_ID_"/></include>
        order by ID_ for update skip locked
    </select>

    <update id="countDuplicates">
        update ${prefix}FLW_PUBSUB_INBOX set DUPLICATES_ = DUPLICATES_ + #{copies} where ID_ <include refid="pubsub.inIds"/>
    </update>

    <!-- An entered message that was discarded has replaced nothing, so it must not block the real one. -->
    <select id="keyHolders" resultType="io.github.flowablepubsub.store.InboxMapper$Holder" flushCache="true" lang="io.github.flowablepubsub.store.ManyValues">
        <include refid="pubsub.select"/> d.DEDUP_KEY_, d.MESSAGE_ID_, i.ID_, case when d.DEDUP_KEY_ = i.ORIGINAL_DEDUP_KEY_ then i.ORIGINAL_HASH_ else i.BODY_HASH_ end BODY_HASH_,
            case when d.DEDUP_KEY_ = i.ORIGINAL_DEDUP_KEY_ then null else i.EVENT_KEY_ end EVENT_KEY_,
            i.TENANT_ID_, case when d.DEDUP_KEY_ = i.ORIGINAL_DEDUP_KEY_ then 1 else 0 end ORIGINAL_,
            case when i.ID_ is null or (i.STATE_ in ('DONE', 'DISCARDED')
                    and i.FINISHED_AT_ &lt;= <include refid="pubsub.ago"><property name="micros" value="#{window}"/></include>)
                or (<include refid="isUnreceived"><property name="row" value="i"/></include>)
                or (i.STATE_ = 'DISCARDED' and i.MESSAGE_ID_ like 'entered-%')
                then 1 else 0 end FREE_,
            case when i.STATE_ = 'DISCARDED' and i.FINISHED_BY_ is not null then 1
                when <include refid="isFilteredAndCleared"><property name="row" value="i"/></include> then 1
                else 0 end ABANDONED_
        from (select r.* from <include refid="pubsub.holdersByKey"><property name="columns" value="*"/></include>) d
        <include refid="pubsub.joinMessage"><property name="on" value="i.CHANNEL_KEY_ = d.CHANNEL_KEY_
            and i.CHANNEL_TENANT_ID_ = d.CHANNEL_TENANT_ID_ and i.MESSAGE_ID_ = d.MESSAGE_ID_"/></include>
    </select>

    <insert id="takeKeys">
        insert into ${prefix}FLW_PUBSUB_DEDUP (CHANNEL_KEY_, CHANNEL_TENANT_ID_, DEDUP_KEY_, MESSAGE_ID_) values
        <foreach collection="messages" item="m" separator=",">
            (#{m.channel.key}, #{m.channel.tenantId}, #{m.dedupKey}, #{m.messageId})
        </foreach>
    </insert>

    <update id="replaceKey">
        update ${prefix}FLW_PUBSUB_DEDUP set DEDUP_KEY_ = #{key}
        where CHANNEL_KEY_ = #{channel.key} and CHANNEL_TENANT_ID_ = #{channel.tenantId}
            and DEDUP_KEY_ = #{holder.dedupKey} and MESSAGE_ID_ = #{holder.messageId}
    </update>

    <update id="setOriginalKey">
        update ${prefix}FLW_PUBSUB_INBOX set ORIGINAL_DEDUP_KEY_ = #{key} where ID_ = #{id}
    </update>

    <sql id="dedupKeys"><foreach collection="holders" item="m" separator=",">#{m.dedupKey,jdbcType=VARCHAR}</foreach></sql>

    <delete id="releaseKeys">
        delete from ${prefix}FLW_PUBSUB_DEDUP where
        <include refid="pubsub.hasKey">
            <property name="table" value="FLW_PUBSUB_DEDUP"/><property name="column" value="DEDUP_KEY_"/>
            <property name="keys" value="dedupKeys"/>
        </include>
        and MESSAGE_ID_ in
        <foreach collection="holders" item="m" open="(" separator="," close=")">#{m.messageId}</foreach>
    </delete>

    <!--
        A single statement for several channels, because idle nodes poll with it. The lower bound on NEXT_ATTEMPT_ keeps
        H2 from reading all waiting rows that have no next attempt.
    -->
    <select id="due" resultType="io.github.flowablepubsub.store.InboxMapper$DueRow" flushCache="true">
        <include refid="pubsub.inUtc"/>
        <foreach collection="channels" item="c" index="i" separator=" union all ">
        select <include refid="pubsub.utcHint"/> * from (
            select ID_, CHANNEL_KEY_, CHANNEL_TENANT_ID_, ORDER_KEY_, STATE_,
                <include refid="pubsub.micros"><property name="column" value="NEXT_ATTEMPT_"/></include> DUE_AT_
            from <include refid="pubsub.byDueTime"><property name="row" value="i"/></include>
            where CHANNEL_KEY_ = #{c.channel.key} and CHANNEL_TENANT_ID_ = #{c.channel.tenantId}
                and STATE_ = 'OPEN'
                and NEXT_ATTEMPT_ >= <include refid="pubsub.instant"><property name="parameter" value="c.from"/></include>
                and NEXT_ATTEMPT_ &lt;= current_timestamp(6)
            order by CHANNEL_KEY_, CHANNEL_TENANT_ID_, STATE_, NEXT_ATTEMPT_ <include refid="pubsub.limit"/>) o_${i}
        union all
        select * from (
            select ID_, CHANNEL_KEY_, CHANNEL_TENANT_ID_, ORDER_KEY_, STATE_,
                <include refid="pubsub.micros"><property name="column" value="NEXT_ATTEMPT_"/></include> DUE_AT_
            from <include refid="pubsub.byDueTime"><property name="row" value="i"/></include>
            where CHANNEL_KEY_ = #{c.channel.key} and CHANNEL_TENANT_ID_ = #{c.channel.tenantId}
                and STATE_ = 'WAITING'
                and NEXT_ATTEMPT_ >= <include refid="pubsub.time"><property name="micros" value="0"/></include>
                and NEXT_ATTEMPT_ &lt;= current_timestamp(6)
            order by CHANNEL_KEY_, CHANNEL_TENANT_ID_, STATE_, NEXT_ATTEMPT_ <include refid="pubsub.limit"/>) w_${i}
        </foreach>
    </select>

    <select id="now" resultType="java.time.OffsetDateTime" flushCache="true">
        <include refid="pubsub.select"/> <include refid="pubsub.clock"/> NOW_
        from ${prefix}ACT_GE_PROPERTY where NAME_ = 'pubsub.schema.version'
    </select>

    <sql id="afterOrderKey">
        <choose><when test="after.isEmpty()"><include refid="pubsub.anyOrderKey"/></when>
        <otherwise>ORDER_KEY_ > #{after}</otherwise></choose>
    </sql>

    <select id="nextOrderKey" resultType="string" flushCache="true">
        select ORDER_KEY_ from <include refid="pubsub.openByLane"><property name="row" value="i"/></include>
        where CHANNEL_KEY_ = #{channel.key} and CHANNEL_TENANT_ID_ = #{channel.tenantId} and STATE_ = 'OPEN'
            and <include refid="afterOrderKey"/>
        order by CHANNEL_KEY_, CHANNEL_TENANT_ID_, STATE_, ORDER_KEY_ limit 1
    </select>

    <!-- Uses "order by ... limit 1" for the same reason as "rowOfLane". -->
    <select id="behindBackoff" resultType="long" flushCache="true">
        <include refid="pubsub.select"/> r.ID_ from ${prefix}FLW_PUBSUB_INBOX r
        where r.ID_ <include refid="pubsub.inIds"/>
            and case when r.STATE_ = 'OPEN' and r.NEXT_ATTEMPT_ &lt;= current_timestamp(6)
                and (select h.NEXT_ATTEMPT_ from <include refid="pubsub.openByLane"><property name="row" value="h"/></include>
                    where h.CHANNEL_KEY_ = r.CHANNEL_KEY_ and h.CHANNEL_TENANT_ID_ = r.CHANNEL_TENANT_ID_
                        and h.STATE_ = 'OPEN' and h.ORDER_KEY_ = r.ORDER_KEY_
                    order by h.CHANNEL_KEY_, h.CHANNEL_TENANT_ID_, h.STATE_, h.ORDER_KEY_, h.PUBLISHED_AT_, h.ID_
                    limit 1) > current_timestamp(6)
                then 1 else 0 end = 1
    </select>

    <update id="unschedule">
        update ${prefix}FLW_PUBSUB_INBOX set NEXT_ATTEMPT_ = null where ID_ <include refid="pubsub.inIds"/>
    </update>

    <update id="schedule">
        <include refid="pubsub.update"/> ${prefix}FLW_PUBSUB_INBOX set NEXT_ATTEMPT_ = current_timestamp(6)
        where ID_ = #{id} and NEXT_ATTEMPT_ is null
            and <include refid="pubsub.unindexed"><property name="column" value="STATE_"/></include> = 'OPEN'
    </update>

    <select id="openLanes" resultType="io.github.flowablepubsub.store.InboxMapper$OpenLane" flushCache="true">
        select ORDER_KEY_, count(*) ROWS_, count(NEXT_ATTEMPT_) SCHEDULED_ from (
            select ORDER_KEY_, NEXT_ATTEMPT_ from <include refid="pubsub.openByLane"><property name="row" value="i"/></include>
            where CHANNEL_KEY_ = #{channel.key} and CHANNEL_TENANT_ID_ = #{channel.tenantId} and STATE_ = 'OPEN'
                and <include refid="afterOrderKey"/>
            order by CHANNEL_KEY_, CHANNEL_TENANT_ID_, STATE_, ORDER_KEY_, PUBLISHED_AT_, ID_ <include refid="pubsub.limit"/>) p
        group by ORDER_KEY_ order by ORDER_KEY_
    </select>

    <select id="existingLanes" resultType="string" flushCache="true" lang="io.github.flowablepubsub.store.ManyValues">
        select ORDER_KEY_ from <include refid="pubsub.lanesByKey"><property name="columns" value="ORDER_KEY_"/></include>
    </select>

    <insert id="createLanes" lang="io.github.flowablepubsub.store.ManyValues">
        insert into ${prefix}FLW_PUBSUB_LANE (CHANNEL_KEY_, CHANNEL_TENANT_ID_, ORDER_KEY_)
        values (#{channel.key}, #{channel.tenantId}, #{orderKey})
    </insert>

    <sql id="lockLane">
        select ORDER_KEY_ from ${prefix}FLW_PUBSUB_LANE
        where CHANNEL_KEY_ = #{channel.key} and CHANNEL_TENANT_ID_ = #{channel.tenantId} and ORDER_KEY_ = #{orderKey}
        for update skip locked
    </sql>

    <select id="lockLane" resultType="string" flushCache="true"><include refid="lockLane"/></select>

    <select id="lockLanes" resultType="string" flushCache="true" lang="io.github.flowablepubsub.store.ManyValues">
        select ORDER_KEY_ from <include refid="pubsub.lanesByKey"><property name="columns" value="ORDER_KEY_"/></include>
        for update skip locked
    </select>

    <!-- These two use "order by ... limit 1" for the same reason as "rowOfLane". -->
    <select id="unscheduledLanes" resultType="string" flushCache="true" lang="io.github.flowablepubsub.store.ManyValues">
        select ORDER_KEY_ from <include refid="pubsub.lanesByKey"><property name="columns" value="*"/></include>
            and (select case when h.NEXT_ATTEMPT_ is null then 1 else 0 end
                from <include refid="pubsub.openByLane"><property name="row" value="h"/></include>
                where h.CHANNEL_KEY_ = r.CHANNEL_KEY_ and h.CHANNEL_TENANT_ID_ = r.CHANNEL_TENANT_ID_
                    and h.STATE_ = 'OPEN' and h.ORDER_KEY_ = r.ORDER_KEY_
                order by h.CHANNEL_KEY_, h.CHANNEL_TENANT_ID_, h.STATE_, h.ORDER_KEY_, h.PUBLISHED_AT_, h.ID_ limit 1) = 1
    </select>

    <select id="waitingLanes" resultType="string" flushCache="true" lang="io.github.flowablepubsub.store.ManyValues">
        select ORDER_KEY_ from <include refid="pubsub.lanesByKey"><property name="columns" value="*"/></include>
            and (select w.ID_ from <include refid="pubsub.waitingByLane"><property name="row" value="w"/></include>
                where w.CHANNEL_KEY_ = r.CHANNEL_KEY_ and w.CHANNEL_TENANT_ID_ = r.CHANNEL_TENANT_ID_
                    and w.STATE_ = 'WAITING' and w.ORDER_KEY_ = r.ORDER_KEY_
                order by w.CHANNEL_KEY_, w.CHANNEL_TENANT_ID_, w.STATE_, w.ORDER_KEY_, w.EVENT_KEY_,
                    w.PUBLISHED_AT_, w.ID_ limit 1) is not null
    </select>

    <!--
        Reads an InboxRow. It is a separate statement after the lane's lock, so that it sees what the previous holder
        committed. The subqueries use "order by ... limit 1", because for "exists" PostgreSQL's generic plan scans the
        table when one lane has most of the rows. 262144 is InboxRow.SMALL_BODY. NEXT_ATTEMPT_ is read as "asSeen"
        compares it, so that a value which the update would refuse fails before any process step runs. Only the
        newest equal row is read, because MySQL takes no range from the outer row. H2 would search an index for a null.
    -->
    <sql id="rowOfLane">
        <include refid="pubsub.select"/> r.ID_, r.CHANNEL_KEY_, r.CHANNEL_TENANT_ID_, r.ORDER_KEY_, r.MESSAGE_ID_, r.EVENT_KEY_,
            r.CORRELATION_KEY_,
            case when r.REASON_ in ('NO_MATCH', 'NO_EVENT_DEFINITION', 'SUSPENDED', 'HELD_BACK', 'FILTERED',
                    'PROCESS_FAILED', 'INFRASTRUCTURE_FAILED', 'IN_WORK', 'YIELDING')
                then r.REASON_ end REASON_,
            r.ATTEMPTS_,
            <include refid="pubsub.timestamp"><property name="column" value="r.PUBLISHED_AT_"/></include> PUBLISHED_AT_,
            <include refid="pubsub.timestamp"><property name="column" value="r.RECEIVED_AT_"/></include> RECEIVED_AT_,
            <include refid="pubsub.micros"><property name="column" value="r.NEXT_ATTEMPT_"/></include> NEXT_ATTEMPT_,
            <include refid="pubsub.timestamp"><property name="column" value="r.EXPIRES_AT_"/></include> EXPIRES_AT_,
            <include refid="pubsub.timestamp"><property name="column" value="r.FAILED_SINCE_"/></include> FAILED_SINCE_,
            case when octet_length(r.PAYLOAD_) &lt;= 262144 then r.PAYLOAD_ end PAYLOAD_,
            case when octet_length(r.PAYLOAD_BYTES_) &lt;= 262144 then r.PAYLOAD_BYTES_ end PAYLOAD_BYTES_,
            r.ATTRIBUTES_, r.ORDERING_KEY_, r.CLEARED_,
            <include refid="pubsub.timestamp"><property name="column" value="r.WAITING_SINCE_"/></include> WAITING_SINCE_,
            <include refid="pubsub.timestamp"><property name="column" value="r.ALARMED_AT_"/></include> ALARMED_AT_,
            case when (select a.ID_ from <include refid="pubsub.waitingByLane"><property name="row" value="a"/></include>
                where a.CHANNEL_KEY_ = #{channel.key} and a.CHANNEL_TENANT_ID_ = #{channel.tenantId}
                    and a.STATE_ = 'WAITING' and a.ORDER_KEY_ = #{orderKey}
                order by a.CHANNEL_KEY_, a.CHANNEL_TENANT_ID_, a.STATE_, a.ORDER_KEY_, a.EVENT_KEY_,
                    a.PUBLISHED_AT_, a.ID_ limit 1) is null then 'NONE'
            when (select w.ID_ from <include refid="pubsub.waitingByLane"><property name="row" value="w"/></include>
                where w.CHANNEL_KEY_ = #{channel.key} and w.CHANNEL_TENANT_ID_ = #{channel.tenantId}
                and w.STATE_ = 'WAITING' and w.ORDER_KEY_ = #{orderKey} and w.EVENT_KEY_ = r.EVENT_KEY_
                and <include refid="keepsPlace"><property name="row" value="w"/></include>
                and w.PUBLISHED_AT_ &lt;= r.PUBLISHED_AT_
                and (w.PUBLISHED_AT_ &lt; r.PUBLISHED_AT_ or w.ID_ &lt; r.ID_)
                order by w.CHANNEL_KEY_, w.CHANNEL_TENANT_ID_, w.STATE_, w.ORDER_KEY_, w.EVENT_KEY_,
                    w.PUBLISHED_AT_, w.ID_ limit 1) is null then 'SOME' else 'OLDER_OF_SAME_EVENT' end OTHERS_WAITING_,
            (select case when m.NEXT_ATTEMPT_ is null then m.ID_ else 0 end from <include refid="pubsub.openByLane"><property name="row" value="m"/></include>
                where m.CHANNEL_KEY_ = #{channel.key} and m.CHANNEL_TENANT_ID_ = #{channel.tenantId}
                and m.STATE_ = 'OPEN' and m.ORDER_KEY_ = #{orderKey}
                and m.PUBLISHED_AT_ >= r.PUBLISHED_AT_ and m.ID_ &lt;&gt; r.ID_
                order by m.CHANNEL_KEY_, m.CHANNEL_TENANT_ID_, m.STATE_, m.ORDER_KEY_, m.PUBLISHED_AT_, m.ID_
                limit 1) SUCCESSOR_,
            <include refid="pubsub.timestamp"><property name="column" value="current_timestamp(6)"/></include> NOW_,
            <include refid="bodyBytes"/>, r.DEDUP_KEY_, case when r.LAST_ERROR_ is null then 0 else 1 end HAS_ERROR_,
            <include refid="recheck"/> RECHECK_, r.MATCH_KEY_,
            case when r.COPY_OF_ is not null or r.ENTERED_AS_ is not null then 'LINKED'
            when r.CORRELATION_KEY_ is not null and (select e.ID_ from <include refid="pubsub.byEnteredKey"><property name="row" value="e"/></include>
                where e.ENTERED_KEY_ = r.CORRELATION_KEY_ and e.ID_ + 0 &lt; r.ID_ and concat(e.STATE_, '') &lt;&gt; 'DISCARDED'
                order by e.ENTERED_KEY_ limit 1) is not null then 'LINKED'
            when r.RESEND_HASH_ is not null and (select c.PUBLISHED_AT_ from <include refid="pubsub.byResendHash"><property name="row" value="c"/></include>
                where c.RESEND_HASH_ = r.RESEND_HASH_ and c.ID_ + 0 &lt;&gt; r.ID_
                order by c.RESEND_HASH_ desc, c.PUBLISHED_AT_ desc limit 1)
                >= r.PUBLISHED_AT_ - <include refid="io.github.flowablepubsub.store.CopyMapper.window"/>
                then 'EQUAL' else 'NONE' end LOOKALIKES_
    </sql>

    <!-- Returns no row for a paused channel, so a pause takes effect on every node as soon as it commits. -->
    <sql id="oldestOpen">
        <include refid="rowOfLane"/>
        from <include refid="pubsub.openByLane"><property name="row" value="r"/></include>
        where r.CHANNEL_KEY_ = #{channel.key} and r.CHANNEL_TENANT_ID_ = #{channel.tenantId}
            and r.ORDER_KEY_ = #{orderKey} and r.STATE_ = 'OPEN'
            and not exists (select 1 from ${prefix}FLW_PUBSUB_PAUSE p
                where p.CHANNEL_KEY_ = #{channel.key} and p.CHANNEL_TENANT_ID_ = #{channel.tenantId} and p.SCOPE_ is not null)
        order by r.CHANNEL_KEY_, r.CHANNEL_TENANT_ID_, r.STATE_, r.ORDER_KEY_, r.PUBLISHED_AT_, r.ID_
        limit 1
    </sql>

    <select id="oldestOpen" resultMap="row" flushCache="true"><include refid="oldestOpen"/></select>

    <!-- Only for PostgreSQL, whose driver sends both statements at once. Each still gets its own snapshot. -->
    <select id="lockLaneAndOldestOpen" resultMap="orderKey,row" flushCache="true">
        <include refid="lockLane"/>;
        <include refid="oldestOpen"/>
    </select>

    <select id="openRow" resultMap="row" flushCache="true">
        <include refid="rowOfLane"/>
        from ${prefix}FLW_PUBSUB_INBOX r
        where r.ID_ = #{id} and <include refid="pubsub.unindexed"><property name="column" value="r.CHANNEL_KEY_"/></include> = #{channel.key}
            and <include refid="pubsub.unindexed"><property name="column" value="r.CHANNEL_TENANT_ID_"/></include> = #{channel.tenantId}
            and <include refid="pubsub.unindexed"><property name="column" value="r.ORDER_KEY_"/></include> = #{orderKey}
            and <include refid="pubsub.unindexed"><property name="column" value="r.STATE_"/></include> = 'OPEN'
    </select>

    <sql id="bodyBytes">coalesce(octet_length(r.PAYLOAD_), octet_length(r.PAYLOAD_BYTES_), 0) BODY_BYTES_</sql>

    <sql id="position">
        <include refid="pubsub.select"/> r.ID_,
            <include refid="pubsub.micros"><property name="column" value="r.PUBLISHED_AT_"/></include> PUBLISHED_MICROS_,
            r.EVENT_KEY_, case when r.REASON_ = 'HELD_BACK' then 1 else 0 end HELD_BACK_, <include refid="bodyBytes"/>,
            case when <include refid="keepsPlace"><property name="row" value="r"/></include> then 1 else 0 end KEEPS_PLACE_
        from <include refid="pubsub.${rows}"><property name="row" value="r"/></include>
        where r.CHANNEL_KEY_ = #{lane.channel.key} and r.CHANNEL_TENANT_ID_ = #{lane.channel.tenantId}
            and r.ORDER_KEY_ = #{lane.orderKey}
    </sql>

    <select id="nextWaiting" resultType="io.github.flowablepubsub.store.InboxMapper$Position" flushCache="true">
        <include refid="position"><property name="rows" value="waitingByLane"/></include>
            and r.STATE_ = 'WAITING' and r.EVENT_KEY_ > #{afterEventKey}
        order by r.CHANNEL_KEY_, r.CHANNEL_TENANT_ID_, r.STATE_, r.ORDER_KEY_, r.EVENT_KEY_, r.PUBLISHED_AT_, r.ID_ limit 1
    </select>

    <select id="firstInPlace" resultType="io.github.flowablepubsub.store.InboxMapper$Position" flushCache="true">
        <include refid="position"><property name="rows" value="waitingByLane"/></include>
            and r.STATE_ = 'WAITING' and r.EVENT_KEY_ = #{eventKey} and <include refid="keepsPlace"><property name="row" value="r"/></include>
        order by r.CHANNEL_KEY_, r.CHANNEL_TENANT_ID_, r.STATE_, r.ORDER_KEY_, r.EVENT_KEY_, r.PUBLISHED_AT_, r.ID_ limit 1
    </select>

    <!-- The state is a literal, so that PostgreSQL's generic plan uses its partial index. A leftover holds back nothing. -->
    <select id="oldest" resultType="io.github.flowablepubsub.store.InboxMapper$Position" flushCache="true">
        <choose><when test="state.name() == 'PARKED'">
            <include refid="position"><property name="rows" value="parkedByLane"/></include> and r.STATE_ = 'PARKED'
                and case when r.REASON_ = 'LEFTOVER' then 0 else 1 end = 1
                and r.COPY_OF_ is null
        </when><otherwise>
            <include refid="position"><property name="rows" value="openByLane"/></include> and r.STATE_ = 'OPEN'
        </otherwise></choose>
        order by r.CHANNEL_KEY_, r.CHANNEL_TENANT_ID_, r.STATE_, r.ORDER_KEY_, r.PUBLISHED_AT_, r.ID_ limit 1
    </select>

    <!-- The condition omits REASON_, so that the update waits for an IN_WORK mark that is still being committed. -->
    <update id="unmark">
        <include refid="pubsub.update"/> ${prefix}FLW_PUBSUB_INBOX
        set RECHECK_ = <include refid="recheck"/>,
            REASON_ = #{reason,javaType=io.github.flowablepubsub.inbox.Reason,jdbcType=VARCHAR}
        where <include refid="asSeen"/>
    </update>

    <sql id="asSeen">
        ID_ = #{seen.id} and <include refid="pubsub.unindexed"><property name="column" value="STATE_"/></include> = #{seen.state}
            and ATTEMPTS_ = #{seen.attempts}
            and coalesce(<include refid="pubsub.micros"><property name="column" value="NEXT_ATTEMPT_"/></include>, -1) = #{seen.micros}
    </sql>

    <!--
        A DONE row keeps the end of its process steps in NEXT_ATTEMPT_, because its successor can't be attempted earlier.
        On PostgreSQL and H2, FINISHED_AT_ is their start, which puts a delivery before its effects in a timeline.
    -->
    <update id="change">
        <include refid="pubsub.update"/> ${prefix}FLW_PUBSUB_INBOX
        set RECHECK_ = <choose><when test="by != null">'COPIES'</when><otherwise><include refid="recheck"/></otherwise></choose>,
            STATE_ = #{change.state}, ATTEMPTS_ = #{attempts},
            REASON_ = #{change.reason,javaType=io.github.flowablepubsub.inbox.Reason,jdbcType=VARCHAR},
            NEXT_ATTEMPT_ = case when #{change.state} = 'DONE' then <include refid="pubsub.statementTime"/> else coalesce(
                <include refid="pubsub.instant"><property name="parameter" value="change.nextAttempt"/></include>,
                NEXT_ATTEMPT_) end,
            EXPIRES_AT_ = <include refid="pubsub.instant"><property name="parameter" value="change.expiresAt"/></include>,
            FAILED_SINCE_ = <include refid="pubsub.instant"><property name="parameter" value="change.failedSince"/></include>,
            LAST_ERROR_ = coalesce(#{change.storedError,jdbcType=VARCHAR,typeHandler=io.github.flowablepubsub.store.TextTypeHandler$ForError}, LAST_ERROR_),
            INSTANCE_ID_ = #{change.triggered.firstInstance,javaType=string,jdbcType=VARCHAR},
            TRIGGERED_ = #{change.triggered.json,javaType=string,jdbcType=VARCHAR},
            FIELD_HASHES_ = #{change.triggered.fieldHashes,javaType=string,jdbcType=VARCHAR},
            WAITING_SINCE_ = <include refid="pubsub.instant"><property name="parameter" value="change.waiting.since"/></include>,
            ALARMED_AT_ = <include refid="pubsub.instant"><property name="parameter" value="change.waiting.alarmedAt"/></include>,
            YIELDS_TO_ = #{change.yieldsTo,javaType=long,jdbcType=BIGINT},
            FINISHED_AT_ = case when #{change.state} in ('DONE', 'DISCARDED') then current_timestamp(6) else null end,
            FINISHED_BY_ = case when #{change.state} = 'DISCARDED' then #{by,jdbcType=VARCHAR,typeHandler=io.github.flowablepubsub.store.TextTypeHandler$ForUser}
                else coalesce(#{by,jdbcType=VARCHAR,typeHandler=io.github.flowablepubsub.store.TextTypeHandler$ForUser}, FINISHED_BY_) end
        where <include refid="asSeen"/> <if test="change.releasesOthers()">and AWAITED_ is null</if>
    </update>

    <!-- What "change" writes for RowChange.delivered, with half the parameters and none of the conversions. -->
    <update id="markDelivered">
        <include refid="pubsub.update"/> ${prefix}FLW_PUBSUB_INBOX
        set RECHECK_ = <include refid="recheck"/>, STATE_ = 'DONE', ATTEMPTS_ = #{attempts}, FINISHED_AT_ = current_timestamp(6),
            NEXT_ATTEMPT_ = <include refid="pubsub.statementTime"/>,
            INSTANCE_ID_ = #{triggered.firstInstance,javaType=string,jdbcType=VARCHAR},
            TRIGGERED_ = #{triggered.json,javaType=string,jdbcType=VARCHAR},
            FIELD_HASHES_ = #{triggered.fieldHashes,javaType=string,jdbcType=VARCHAR},
            REASON_ = null, EXPIRES_AT_ = null, FAILED_SINCE_ = null, WAITING_SINCE_ = null, ALARMED_AT_ = null, YIELDS_TO_ = null
        where <include refid="asSeen"/> and AWAITED_ is null
    </update>

    <sql id="ofLane">
        where CHANNEL_KEY_ = #{lane.channel.key} and CHANNEL_TENANT_ID_ = #{lane.channel.tenantId}
            and ORDER_KEY_ = #{lane.orderKey}
    </sql>

    <!-- One time on the lane's row serves all its messages. Otherwise CREATED_AT_ only delays the row's removal. -->
    <update id="restartBackoff">
        <include refid="pubsub.update"/> ${prefix}FLW_PUBSUB_LANE
        set CREATED_AT_ = <include refid="pubsub.statementTime"/> <include refid="ofLane"/>
    </update>

    <select id="backoffRestart" resultType="java.time.OffsetDateTime" flushCache="true">
        <include refid="pubsub.select"/>
            <include refid="pubsub.micros"><property name="column" value="CREATED_AT_"/></include> CREATED_AT_
        from ${prefix}FLW_PUBSUB_LANE <include refid="ofLane"/>
    </select>

    <!-- Earlier releases stored no tenant for a message that has the tenant of its channel. -->
    <sql id="tenant">coalesce(nullif(TENANT_ID_, ''), CHANNEL_TENANT_ID_)</sql>

    <sql id="finishedAt">
        <include refid="pubsub.micros"><property name="column"
            value="(case when STATE_ = 'DONE' and NEXT_ATTEMPT_ > FINISHED_AT_ then NEXT_ATTEMPT_ else FINISHED_AT_ end)"/></include>
    </sql>

    <!--
        Earlier messages with a row's event and correlation key. Reads at most 100 rows, to keep parking cheap on a busy
        key.
    -->
    <sql id="predecessors">
        <include refid="pubsub.select"/> n.ID_, n.MESSAGE_ID_, n.FINISHED_AT_ from (
            select ID_, MESSAGE_ID_, CHANNEL_KEY_, CHANNEL_TENANT_ID_, <include refid="tenant"/> TENANT_ID_,
                EVENT_KEY_, STATE_, REASON_, FINISHED_BY_, <include refid="finishedAt"/> FINISHED_AT_
            from ${prefix}FLW_PUBSUB_INBOX where CORRELATION_KEY_ = #{correlationKey} and ID_ &lt; #{id}
            order by CORRELATION_KEY_ desc, ID_ desc limit 100) n
        where n.CHANNEL_KEY_ = #{channelKey} and n.CHANNEL_TENANT_ID_ = #{channelTenantId}
            and n.TENANT_ID_ = (select <include refid="tenant"/> from ${prefix}FLW_PUBSUB_INBOX where ID_ = #{id})
            and n.EVENT_KEY_ = #{eventKey}
    </sql>

    <select id="delivered" resultType="io.github.flowablepubsub.store.InboxMapper$Delivered" flushCache="true">
        <include refid="predecessors"/> and n.STATE_ = 'DONE'
        order by n.ID_ desc
    </select>

    <select id="lastOlderDelivery" resultType="java.time.OffsetDateTime" flushCache="true">
        <include refid="pubsub.select"/> max(<include refid="finishedAt"/>) FINISHED_AT_ from (
            select CHANNEL_KEY_, CHANNEL_TENANT_ID_, ORDER_KEY_, STATE_, PUBLISHED_AT_, NEXT_ATTEMPT_, FINISHED_AT_
            from ${prefix}FLW_PUBSUB_INBOX where CORRELATION_KEY_ = #{correlationKey}
            order by CORRELATION_KEY_ desc, ID_ desc limit 100) n
        where n.CHANNEL_KEY_ = #{channelKey} and n.CHANNEL_TENANT_ID_ = #{channelTenantId} and n.ORDER_KEY_ = #{orderKey}
            and n.STATE_ = 'DONE' and n.PUBLISHED_AT_ &lt;= (select PUBLISHED_AT_ from ${prefix}FLW_PUBSUB_INBOX where ID_ = #{id})
    </select>

    <select id="expired" resultType="io.github.flowablepubsub.store.InboxMapper$Delivered" flushCache="true">
        <include refid="predecessors"/>
            and <include refid="isUnreceived"><property name="row" value="n"/></include>
        order by n.ID_ desc
    </select>

    <insert id="addMatchKeys">
        insert into ${prefix}FLW_PUBSUB_MATCH_KEY (INBOX_ID_, EVENT_KEY_, CONFIGURATION_) values
        <foreach collection="configurations" item="c" separator=",">(#{id}, #{eventKey}, #{c})</foreach>
    </insert>

    <!-- Without statistics, PostgreSQL scans the table for a list of ids. The subquery leaves it one lookup per id. -->
    <sql id="removeMatchKeys">
        <choose><when test="_databaseId == 'postgres' and ids.size() > 1">
            delete from ${prefix}FLW_PUBSUB_MATCH_KEY where ctid = any(array(
                select r.ctid from unnest(array[<foreach collection="ids" item="v" separator=",">#{v}</foreach>]) k (ID_)
                cross join lateral (select ctid from ${prefix}FLW_PUBSUB_MATCH_KEY where INBOX_ID_ = k.ID_ offset 0) r))
        </when><otherwise>
            <include refid="pubsub.deleteByKey">
                <property name="table" value="FLW_PUBSUB_MATCH_KEY"/><property name="column" value="INBOX_ID_"/>
                <property name="type" value="signed"/>
            </include>
        </otherwise></choose>
    </sql>

    <delete id="removeMatchKeys"><include refid="removeMatchKeys"/></delete>

    <delete id="removeWakeUpKeys">
        <include refid="removeMatchKeys"/>
        and concat(EVENT_KEY_, '') &lt;&gt; <include refid="io.github.flowablepubsub.store.OrderMapper.part"/>
    </delete>

    <!--
        The outer join fixes the join order, although match keys without a message never qualify. With an inner join, H2
        may start from all waiting rows, depending on its statistics.
    -->
    <select id="waitingFor" resultType="io.github.flowablepubsub.store.InboxMapper$WaitingRow" flushCache="true">
        select i.ID_, i.CHANNEL_KEY_, i.CHANNEL_TENANT_ID_, i.ORDER_KEY_
        from ${prefix}FLW_PUBSUB_MATCH_KEY k
        <include refid="pubsub.joinMessage"><property name="on" value="i.ID_ = k.INBOX_ID_"/></include>
        where k.EVENT_KEY_ = #{eventKey} and k.CONFIGURATION_ = #{configuration} and k.INBOX_ID_ > #{after}
            and <include refid="pubsub.unindexed"><property name="column" value="i.STATE_"/></include> = 'WAITING' and i.REASON_ &lt;&gt; 'HELD_BACK'
        order by k.EVENT_KEY_, k.CONFIGURATION_, k.INBOX_ID_ <include refid="pubsub.limit"/>
    </select>

    <select id="countOpen" resultType="int" flushCache="true">
        select count(*) from ${prefix}FLW_PUBSUB_INBOX
        where case when STATE_ = 'OPEN' then 1 else 0 end = 1 and ID_ <include refid="pubsub.inIds"/>
    </select>

    <select id="lock" resultType="long" flushCache="true">
        select ID_ from ${prefix}FLW_PUBSUB_INBOX
        where <include refid="pubsub.unindexed"><property name="column" value="STATE_"/></include> = #{state} and ID_ <include refid="pubsub.inIds"/>
        order by ID_ for update skip locked
    </select>

    <update id="mark">
        <include refid="pubsub.update"/> ${prefix}FLW_PUBSUB_INBOX
        set RECHECK_ = <include refid="recheck"/>, REASON_ = 'IN_WORK' where ID_ <include refid="pubsub.inIds"/>
    </update>

    <update id="open">
        <include refid="pubsub.update"/> ${prefix}FLW_PUBSUB_INBOX
        set STATE_ = 'OPEN', NEXT_ATTEMPT_ = current_timestamp(6),
            REASON_ = case when EXPIRES_AT_ &lt;= current_timestamp(6) or REASON_ = 'HELD_BACK' then REASON_ end
        where <include refid="pubsub.unindexed"><property name="column" value="STATE_"/></include> = 'WAITING' and ID_ <include refid="pubsub.inIds"/>
    </update>

    <!-- "+ 0" keeps PostgreSQL from searching for each side of the "or" and sorting the result. -->
    <select id="openFrom" resultType="long" flushCache="true">
        <include refid="pubsub.select"/> ID_ from <include refid="pubsub.openByLane"><property name="row" value="i"/></include>
        where CHANNEL_KEY_ = #{row.channelKey} and CHANNEL_TENANT_ID_ = #{row.channelTenantId}
            and ORDER_KEY_ = #{row.orderKey} and STATE_ = 'OPEN' and EVENT_KEY_ = #{row.eventKey}
            and PUBLISHED_AT_ >= <include refid="pubsub.instant"><property name="parameter" value="row.publishedAt"/></include>
            and (PUBLISHED_AT_ > <include refid="pubsub.instant"><property name="parameter" value="row.publishedAt"/></include>
                or ID_ + 0 >= #{row.id})
        order by CHANNEL_KEY_, CHANNEL_TENANT_ID_, STATE_, ORDER_KEY_, PUBLISHED_AT_, ID_ <include refid="pubsub.limit"/>
    </select>

    <update id="hold">
        update ${prefix}FLW_PUBSUB_INBOX
        set RECHECK_ = <include refid="recheck"/>, STATE_ = 'WAITING', REASON_ = 'HELD_BACK', NEXT_ATTEMPT_ = null, YIELDS_TO_ = null
        where <include refid="pubsub.unindexed"><property name="column" value="STATE_"/></include> = 'OPEN' and ID_ <include refid="pubsub.inIds"/>
    </update>

    <!--
        A reopened row keeps its reason until its next attempt. A conflict is left out, because its keys have been read,
        and its reason is the operator's permission to deliver it.
    -->
    <sql id="lacksOrderKey">
        ATTEMPTS_ = 0 and LAST_ERROR_ is not null
        and <include refid="pubsub.unindexed"><property name="column" value="REASON_"/></include> not in ('IN_WORK', 'DUPLICATE_CONFLICT')
        and case when ORDER_KEY_ = concat('#', MESSAGE_ID_)
            <if test="!which.byParameter()">and CORRELATION_KEY_ is null</if> then 1 else 0 end = 1
    </sql>

    <sql id="unreadRows">
        from <include refid="pubsub.byDueTime"><property name="row" value="i"/></include>
        where CHANNEL_KEY_ = #{which.channel.key} and CHANNEL_TENANT_ID_ = #{which.channel.tenantId} and STATE_ = 'OPEN'
            and <include refid="lacksOrderKey"/>
    </sql>

    <select id="isUnread" resultType="boolean" flushCache="true">
        select count(*) from ${prefix}FLW_PUBSUB_INBOX where ID_ = #{id} and <include refid="lacksOrderKey"/>
    </select>

    <select id="hasUnreadDueAt" resultType="boolean" flushCache="true">
        <include refid="pubsub.select"/> count(*) from (select ID_ <include refid="unreadRows"/>
            and NEXT_ATTEMPT_ = <include refid="pubsub.instant"><property name="parameter" value="dueAt"/></include> limit 1) u
    </select>

    <select id="unread" resultType="long" flushCache="true">
        select ID_ <include refid="unreadRows"/> and NEXT_ATTEMPT_ is not null
    </select>

    <update id="moveUnread">
        update ${prefix}FLW_PUBSUB_INBOX set ORDER_KEY_ = #{to}
        where <include refid="pubsub.unindexed"><property name="column" value="STATE_"/></include> = 'OPEN'
            and <include refid="lacksOrderKey"/> and ID_ <include refid="pubsub.inIds"/>
    </update>

    <update id="moveBack">
        update ${prefix}FLW_PUBSUB_INBOX set ORDER_KEY_ = #{to}
        where ID_ = #{id} and <include refid="pubsub.unindexed"><property name="column" value="ORDER_KEY_"/></include> = #{from}
    </update>

    <select id="oldestHeldBack" resultType="long" flushCache="true">
        select ID_ from <include refid="pubsub.waitingByLane"><property name="row" value="i"/></include>
        where CHANNEL_KEY_ = #{lane.channel.key} and CHANNEL_TENANT_ID_ = #{lane.channel.tenantId}
            and ORDER_KEY_ = #{lane.orderKey} and STATE_ = 'WAITING' and EVENT_KEY_ = #{eventKey}
            and <include refid="pubsub.unindexed"><property name="column" value="REASON_"/></include> = 'HELD_BACK'
        order by CHANNEL_KEY_, CHANNEL_TENANT_ID_, STATE_, ORDER_KEY_, EVENT_KEY_, PUBLISHED_AT_, ID_ limit 1
    </select>

    <!--
        The reason is a literal: with a generic plan, PostgreSQL may scan the whole table for a reason that no row has.
    -->
    <select id="waitingPageEnd" resultType="long" flushCache="true">
        select max(ID_) from (
            select ID_ from <include refid="pubsub.waitingByReason"><property name="row" value="i"/></include>
            where STATE_ = 'WAITING' and ID_ > #{after} and REASON_ =
            <choose><when test="reason.name() == 'HELD_BACK'">'HELD_BACK'</when>
            <when test="reason.name() == 'SUSPENDED'">'SUSPENDED'</when>
            <when test="reason.name() == 'NO_EVENT_DEFINITION'">'NO_EVENT_DEFINITION'</when><otherwise>'NO_MATCH'</otherwise></choose>
            order by STATE_, REASON_, ID_ <include refid="pubsub.limit"/>) p
    </select>

    <select id="waitingWithoutReason" resultType="io.github.flowablepubsub.store.InboxMapper$WaitingRow" flushCache="true">
        select ID_, CHANNEL_KEY_, CHANNEL_TENANT_ID_, ORDER_KEY_ from <include refid="pubsub.waitingByReason"><property name="row" value="i"/></include>
        where STATE_ = 'WAITING' and ID_ > 0 and REASON_ is null order by STATE_, REASON_, ID_ <include refid="pubsub.limit"/>
    </select>

    <!-- concat() keeps the planner from walking the primary key in search of the minimum. -->
    <sql id="firstSubscription">
        select min(concat(s.ID_, '')) from <include refid="pubsub.byConfiguration"/>
        where s.EVENT_TYPE_ = p.EVENT_KEY_ and (p.TENANT_ID_ = '' or s.TENANT_ID_ = p.TENANT_ID_)
    </sql>

    <select id="missedWakeUps" resultType="io.github.flowablepubsub.store.EngineMapper$Subscribed" flushCache="true">
        select * from (
            select p.EVENT_KEY_, p.CONFIGURATION_, case when p.CONFIGURATION_ = '*'
                then (<include refid="firstSubscription"/> and s.CONFIGURATION_ is null)
                else (<include refid="firstSubscription"/> and s.CONFIGURATION_ =
                    <include refid="pubsub.hash"><property name="column" value="p.CONFIGURATION_"/></include>) end ID_
            from (
                select distinct k.EVENT_KEY_, k.CONFIGURATION_, i.TENANT_ID_ from ${prefix}FLW_PUBSUB_MATCH_KEY k
                <include refid="pubsub.joinMessage"><property name="on" value="i.ID_ = k.INBOX_ID_"/></include>
                where k.INBOX_ID_ > #{after} and k.INBOX_ID_ &lt;= #{end}
                    and case when i.STATE_ = 'WAITING' and i.REASON_ = 'NO_MATCH' then 1 else 0 end = 1) p) m
        where ID_ is not null
    </select>

    <select id="defined" resultType="io.github.flowablepubsub.store.InboxMapper$WaitingRow" flushCache="true">
        select i.ID_, i.CHANNEL_KEY_, i.CHANNEL_TENANT_ID_, i.ORDER_KEY_
        from <include refid="pubsub.waitingByReason"><property name="row" value="i"/></include>
        where i.STATE_ = 'WAITING' and i.REASON_ = 'NO_EVENT_DEFINITION' and i.ID_ > #{after} and i.ID_ &lt;= #{end}
            and exists (select 1 from ${prefix}FLW_EVENT_DEFINITION d where d.KEY_ = i.EVENT_KEY_)
    </select>

    <sql id="suspendedSubscriptions">
        <include refid="pubsub.byConfiguration"/> where 2 = case when s.EXECUTION_ID_ is null
            then (select d.SUSPENSION_STATE_ from ${prefix}ACT_RE_PROCDEF d where d.ID_ = s.PROC_DEF_ID_)
            else (select e.SUSPENSION_STATE_ from ${prefix}ACT_RU_EXECUTION e where e.ID_ = s.EXECUTION_ID_) end
    </sql>

    <!-- Looks up subscriptions by their correlation. Those without one are read once for the whole page. -->
    <select id="activated" resultType="io.github.flowablepubsub.store.InboxMapper$WaitingRow" flushCache="true">
        select i.ID_, i.CHANNEL_KEY_, i.CHANNEL_TENANT_ID_, i.ORDER_KEY_
        from <include refid="pubsub.waitingByReason"><property name="row" value="i"/></include>
        where i.STATE_ = 'WAITING' and i.REASON_ = 'SUSPENDED' and i.ID_ > #{after} and i.ID_ &lt;= #{end}
            and (select count(*) from ${prefix}FLW_PUBSUB_MATCH_KEY k where k.INBOX_ID_ = i.ID_ and case
                when k.CONFIGURATION_ like 'message:%' then 1
                when k.CONFIGURATION_ &lt;> '*' then (select count(*) from <include refid="suspendedSubscriptions"/>
                    and s.CONFIGURATION_ = <include refid="pubsub.hash"><property name="column" value="k.CONFIGURATION_"/></include>
                    and s.EVENT_TYPE_ = k.EVENT_KEY_)
                when k.EVENT_KEY_ in (select s.EVENT_TYPE_ from <include refid="suspendedSubscriptions"/>
                    and s.CONFIGURATION_ is null) then 1
                else 0 end > 0) = 0
    </select>

    <select id="heldBackWithoutPredecessor" resultType="io.github.flowablepubsub.store.InboxMapper$WaitingRow" flushCache="true">
        select h.ID_, h.CHANNEL_KEY_, h.CHANNEL_TENANT_ID_, h.ORDER_KEY_
        from <include refid="pubsub.waitingByReason"><property name="row" value="h"/></include>
        where h.STATE_ = 'WAITING' and h.REASON_ = 'HELD_BACK' and h.ID_ > #{after} and h.ID_ &lt;= #{end}
            and h.ID_ = (select w.ID_ from <include refid="pubsub.waitingByLane"><property name="row" value="w"/></include>
                where w.CHANNEL_KEY_ = h.CHANNEL_KEY_ and w.CHANNEL_TENANT_ID_ = h.CHANNEL_TENANT_ID_
                    and w.STATE_ = 'WAITING' and w.ORDER_KEY_ = h.ORDER_KEY_ and w.EVENT_KEY_ = h.EVENT_KEY_
                    and <include refid="keepsPlace"><property name="row" value="w"/></include>
                order by w.CHANNEL_KEY_, w.CHANNEL_TENANT_ID_, w.STATE_, w.ORDER_KEY_, w.EVENT_KEY_,
                    w.PUBLISHED_AT_, w.ID_ limit 1)
            and (select o.ID_ from <include refid="pubsub.openByLane"><property name="row" value="o"/></include>
                where o.CHANNEL_KEY_ = h.CHANNEL_KEY_ and o.CHANNEL_TENANT_ID_ = h.CHANNEL_TENANT_ID_
                    and o.ORDER_KEY_ = h.ORDER_KEY_ and o.EVENT_KEY_ = h.EVENT_KEY_ and o.STATE_ = 'OPEN' limit 1) is null
    </select>

</mapper>
