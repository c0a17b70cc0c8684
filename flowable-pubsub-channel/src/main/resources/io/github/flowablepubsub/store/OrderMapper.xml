<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE mapper PUBLIC "-//mybatis.org//DTD Mapper 3.0//EN" "http://mybatis.org/dtd/mybatis-3-mapper.dtd">
<mapper namespace="io.github.flowablepubsub.store.OrderMapper">

    <!--
        The EVENT_KEY_ of a part key in FLW_PUBSUB_MATCH_KEY. It keeps these rows apart from those that wake a message,
        also for earlier releases. Stored format: never reword.
    -->
    <sql id="part">'#part'</sql>

    <!-- The subscriptions "s" of the roots' executions "e". Flowable 6.8 has no index on a subscription's instance. -->
    <sql id="subscriptions">
        from (select ID_, PROC_INST_ID_, PROC_DEF_ID_, SUSPENSION_STATE_ from ${prefix}ACT_RU_EXECUTION
            where ROOT_PROC_INST_ID_ in <foreach collection="search.roots" item="v" open="(" separator="," close=")">#{v}</foreach>
            <foreach collection="search.exceptElements" item="v">and concat(PROC_DEF_ID_, '/', ACT_ID_) &lt;&gt; #{v} </foreach>) e
        <include refid="pubsub.lookUp">
            <property name="table" value="ACT_RU_EVENT_SUBSCR"/><property name="row" value="s"/>
            <property name="on" value="s.EXECUTION_ID_ = e.ID_"/>
        </include>
    </sql>

    <sql id="messageSubscriptions">
        <include refid="subscriptions"/>
        <include refid="pubsub.lookUp">
            <property name="table" value="ACT_RE_PROCDEF"/><property name="row" value="d"/>
            <property name="on" value="d.ID_ = e.PROC_DEF_ID_"/>
        </include>
    </sql>

    <sql id="wait"><include refid="pubsub.selectInOrder"/> e.ID_ EXECUTION_, e.SUSPENSION_STATE_, coalesce(s.TENANT_ID_, '') TENANT_,</sql>

    <sql id="eventKey">left(concat(coalesce(s.CONFIGURATION_, '*'), '/', s.EVENT_TYPE_), 255) KEY_</sql>

    <!-- Each wait with its keys, as KeyedMessage builds them from a message. -->
    <sql id="waits">
        <trim prefixOverrides="union all">
        <if test="search.roots.size > 0">
            <include refid="wait"/> <include refid="eventKey"/> <include refid="subscriptions"/>
            where concat(s.EVENT_TYPE_, '') not in ('', 'message', 'signal', 'compensate', 'variable')
            <if test="businessKeys">
                union all <include refid="wait"/>
                    left(concat(p.BUSINESS_KEY_, '/businessKey/', s.EVENT_NAME_, '/', d.KEY_), 255) KEY_
                <include refid="messageSubscriptions"/>
                <include refid="pubsub.lookUp">
                    <property name="table" value="ACT_RU_EXECUTION"/><property name="row" value="p"/>
                    <property name="on" value="p.ID_ = e.PROC_INST_ID_"/>
                </include>
                where concat(s.EVENT_TYPE_, '') = 'message' and concat(p.BUSINESS_KEY_, '') &lt;&gt; ''
            </if>
            <if test="variables.size > 0">
                union all <include refid="wait"/>
                    left(concat(case when v.TYPE_ = 'string' then v.TEXT_ when v.TYPE_ &lt;&gt; 'double' then concat(v.LONG_, '')
                            when abs(v.DOUBLE_) &lt; 1e15 then concat(cast(floor(v.DOUBLE_) as decimal(20)), '') else '0' end,
                        '/', v.TYPE_, '/', v.NAME_, '/', s.EVENT_NAME_, '/', d.KEY_), 255) KEY_
                <include refid="messageSubscriptions"/>
                <include refid="pubsub.lookUp">
                    <property name="table" value="ACT_RU_VARIABLE"/><property name="row" value="v"/>
                    <property name="on" value="v.EXECUTION_ID_ = e.PROC_INST_ID_"/>
                </include>
                where concat(s.EVENT_TYPE_, '') = 'message' and coalesce(v.TASK_ID_, '') = '' and concat(v.NAME_, '') in
                    <foreach collection="variables" item="v" open="(" separator="," close=")">#{v}</foreach>
            </if>
        </if>
        <if test="search.cases.size > 0">
            union all select s.SUB_SCOPE_ID_ EXECUTION_, 1 SUSPENSION_STATE_, coalesce(s.TENANT_ID_, '') TENANT_, <include refid="eventKey"/>
            from ${prefix}ACT_RU_EVENT_SUBSCR s
            where s.SCOPE_ID_ in <foreach collection="search.cases" item="v" open="(" separator="," close=")">#{v}</foreach>
                and s.SCOPE_TYPE_ = 'cmmn' and concat(s.SUB_SCOPE_ID_, '') &lt;&gt; ''
        </if>
        </trim>
    </sql>

    <!-- Whether the parked row "i" may be meant for a wait that exists now. -->
    <sql id="parkedForWait">
        (coalesce(i.REASON_, '') not in ('NO_MATCH', 'LEFTOVER', 'SUBSCRIPTION_GONE')
            and <include refid="pubsub.clock"/> - <include refid="pubsub.micros"><property name="column" value="i.RECEIVED_AT_"/></include>
                &lt;= #{${within}})
    </sql>

    <!-- Whether the row "i" counts. A suspected resend does only while it is open. The "case" keeps the planner from using an index for that. -->
    <sql id="counts">
        case when (i.STATE_ = 'OPEN' or i.COPY_OF_ is null)
            <if test="kind.reason != null">and i.REASON_ = '${kind.reason}'</if>
            <if test="kind.name() == 'PARKED' and search.parkedWithin != null">
                and <include refid="parkedForWait"><property name="within" value="search.parkedWithin"/></include>
            </if>
            <foreach collection="search.exceptReasons" item="v">and coalesce(i.REASON_, '') &lt;&gt; #{v} </foreach>
            and <include refid="ofChannels"/> then 1 else 0 end = 1
    </sql>

    <sql id="ofChannels">
        true <foreach collection="exceptChannels" item="v">and not (i.CHANNEL_KEY_ = #{v.key} and i.CHANNEL_TENANT_ID_ = #{v.tenantId}) </foreach>
    </sql>

    <sql id="reachesWait">
        (i.TENANT_ID_ in ('', w.TENANT_) <if test="sharedTenant != null">or w.TENANT_ = #{sharedTenant}</if>)
    </sql>

    <sql id="isOlder">
        case when i.PUBLISHED_AT_ &lt; <include refid="pubsub.instant"><property name="parameter" value="search.before"/></include>
            or (i.PUBLISHED_AT_ = <include refid="pubsub.instant"><property name="parameter" value="search.before"/></include>
                and i.ID_ &lt; #{search.beforeRow}) then 1 else 0 end = 1
    </sql>

    <sql id="oldestFirst">order by i.MATCH_KEY_, i.STATE_, i.PUBLISHED_AT_, i.ID_</sql>

    <!--
        For each wait and kind, "n" selects two subqueries: by the whole key, and by a part key. The first takes the oldest
        row and leaves the time to the outer query, so that it reads one row however many follow. States and reasons are
        literals, so that PostgreSQL's generic plan uses the partial index.
    -->
    <select id="older" resultType="io.github.flowablepubsub.store.OlderMessage" flushCache="true">
        <include refid="pubsub.select"/> f.EXECUTION_, case when f.SUSPENSION_STATE_ = 2 then 1 else 0 end SUSPENDED_, i.ID_,
            i.CHANNEL_KEY_, i.CHANNEL_TENANT_ID_, i.ORDER_KEY_, i.EVENT_KEY_, i.STATE_, i.REASON_,
            coalesce(octet_length(i.PAYLOAD_), octet_length(i.PAYLOAD_BYTES_), 0) BODY_BYTES_
        from (
            select w.EXECUTION_, w.SUSPENSION_STATE_, case n.N_
                <foreach collection="search.kinds" item="kind" index="n">
                when 2 * ${n} then (select i.ID_ from <include refid="pubsub.byMatchKey"><property name="row" value="i"/></include>
                    where i.MATCH_KEY_ = w.KEY_ and i.STATE_ = '${kind.state}'
                        and <include refid="counts"/> and <include refid="reachesWait"/>
                    <include refid="oldestFirst"/> limit 1)
                when 2 * ${n} + 1 then (select k.INBOX_ID_ from <include refid="pubsub.byMatchKeyOfTable"/>
                    <include refid="pubsub.joinMessage"><property name="on" value="i.ID_ = k.INBOX_ID_"/></include>
                    where k.EVENT_KEY_ = <include refid="part"/> and k.CONFIGURATION_ = w.KEY_
                        and concat(i.STATE_, '') = '${kind.state}'
                        and <include refid="counts"/> and <include refid="reachesWait"/> and <include refid="isOlder"/>
                    order by k.EVENT_KEY_, k.CONFIGURATION_, k.INBOX_ID_ limit 1)
                </foreach> end ROW_
            from (<include refid="waits"/>) w
            left join (<foreach collection="search.kinds" item="kind" index="n" separator=" union all ">
                select 2 * ${n} N_ union all select 2 * ${n} + 1 N_</foreach>) n on true
            <foreach collection="search.kinds" item="kind">
            union all select null, 1, (select i.ID_ from <include refid="pubsub.withoutMatchKey"><property name="row" value="i"/></include>
                where i.MATCH_KEY_ is null and i.STATE_ = '${kind.state}' and <include refid="ofChannels"/>
                <include refid="oldestFirst"/> limit 1)
            </foreach>) f
        <include refid="pubsub.joinMessage"><property name="on" value="i.ID_ = f.ROW_"/></include>
        where <include refid="isOlder"/>
        order by i.PUBLISHED_AT_, i.ID_
    </select>

    <update id="markAwaited">update ${prefix}FLW_PUBSUB_INBOX set AWAITED_ = 1 where ID_ = #{id} and AWAITED_ is null</update>

    <update id="clearAwaited">update ${prefix}FLW_PUBSUB_INBOX set AWAITED_ = null where ID_ = #{id} and AWAITED_ = 1</update>

    <select id="yieldingTo" resultType="io.github.flowablepubsub.store.InboxMapper$WaitingRow" flushCache="true">
        <include refid="pubsub.selectByList"/> ID_, CHANNEL_KEY_, CHANNEL_TENANT_ID_, ORDER_KEY_
        from <include refid="pubsub.byOlderRow"><property name="row" value="i"/></include>
        where YIELDS_TO_ in <foreach collection="many" item="v" open="(" separator="," close=")">#{v}</foreach>
            and YIELDS_TO_ is not null and concat(STATE_, '') = 'OPEN'
    </select>

    <update id="wake">
        <include refid="pubsub.update"/> ${prefix}FLW_PUBSUB_INBOX set YIELDS_TO_ = null,
            NEXT_ATTEMPT_ = case when STATE_ = 'OPEN' and REASON_ = 'YIELDING' and NEXT_ATTEMPT_ > <include refid="pubsub.statementTime"/>
                then current_timestamp(6) else NEXT_ATTEMPT_ end
        where ID_ <include refid="pubsub.inIds"/>
    </update>

    <select id="yieldsTo" resultType="long" flushCache="true">
        select YIELDS_TO_ from ${prefix}FLW_PUBSUB_INBOX where ID_ = #{id}
    </select>

    <insert id="addPartKeysOfNew">
        insert into ${prefix}FLW_PUBSUB_MATCH_KEY (INBOX_ID_, EVENT_KEY_, CONFIGURATION_) values
        <foreach collection="parts" item="p" separator=",">
            ((select ID_ from <include refid="pubsub.byMessageId"/> where CHANNEL_KEY_ = #{p.message.channel.key}
                and CHANNEL_TENANT_ID_ = #{p.message.channel.tenantId} and MESSAGE_ID_ = #{p.message.messageId}),
                <include refid="part"/>, #{p.key})
        </foreach>
    </insert>

    <insert id="addPartKeys">
        insert into ${prefix}FLW_PUBSUB_MATCH_KEY (INBOX_ID_, EVENT_KEY_, CONFIGURATION_) values
        <foreach collection="keys" item="v" separator=",">(#{id}, <include refid="part"/>, #{v})</foreach>
    </insert>

    <delete id="removePartKeys">
        delete from ${prefix}FLW_PUBSUB_MATCH_KEY where INBOX_ID_ = #{id} and concat(EVENT_KEY_, '') = <include refid="part"/>
    </delete>

    <update id="setMatchKey">update ${prefix}FLW_PUBSUB_INBOX set MATCH_KEY_ = #{key} where ID_ = #{id}</update>

    <select id="unkeyed" resultType="long" flushCache="true">
        select i.ID_ from <include refid="pubsub.withoutMatchKey"><property name="row" value="i"/></include>
        where i.MATCH_KEY_ is null and i.STATE_ = '${state}' <include refid="oldestFirst"/> <include refid="pubsub.limit"/> offset #{skip}
    </select>

    <select id="lockUnkeyed" resultType="long" flushCache="true">
        select ID_ from ${prefix}FLW_PUBSUB_INBOX where ID_ = #{id} and coalesce(MATCH_KEY_, '') = '' for update skip locked
    </select>
</mapper>
