<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE mapper PUBLIC "-//mybatis.org//DTD Mapper 3.0//EN" "http://mybatis.org/dtd/mybatis-3-mapper.dtd">
<mapper namespace="io.github.flowablepubsub.store.CleanupMapper">

    <select id="finished" resultType="long" flushCache="true">
        <include refid="pubsub.select"/> ID_ from <include refid="pubsub.byFinishTime"><property name="row" value="i"/></include>
        where CHANNEL_KEY_ = #{channel.key} and CHANNEL_TENANT_ID_ = #{channel.tenantId}
            and CLEARED_ = #{cleared} and FINISHED_AT_ &lt;= <include refid="pubsub.ago"><property name="micros" value="#{micros}"/></include>
        order by CHANNEL_KEY_, CHANNEL_TENANT_ID_, CLEARED_, FINISHED_AT_ <include refid="pubsub.limit"/>
    </select>

    <select id="dueForRetention" resultType="io.github.flowablepubsub.inbox.ChannelId" flushCache="true">
        <include refid="pubsub.inUtc"/>
        <foreach collection="channels" item="c" index="i" separator=" union all ">
        select <include refid="pubsub.utcHint"/> * from (
            select CHANNEL_KEY_, CHANNEL_TENANT_ID_ from <include refid="pubsub.byFinishTime"><property name="row" value="i"/></include>
            where CHANNEL_KEY_ = #{c.channel.key} and CHANNEL_TENANT_ID_ = #{c.channel.tenantId} and CLEARED_ = 0
                and FINISHED_AT_ &lt;= <include refid="pubsub.ago"><property name="micros" value="#{c.withBody}"/></include>
            order by CHANNEL_KEY_, CHANNEL_TENANT_ID_, CLEARED_, FINISHED_AT_ limit 1) w_${i}
        union all
        select <include refid="pubsub.utcHint"/> * from (
            select CHANNEL_KEY_, CHANNEL_TENANT_ID_ from <include refid="pubsub.byFinishTime"><property name="row" value="i"/></include>
            where CHANNEL_KEY_ = #{c.channel.key} and CHANNEL_TENANT_ID_ = #{c.channel.tenantId} and CLEARED_ = 1
                and FINISHED_AT_ &lt;= <include refid="pubsub.ago"><property name="micros" value="#{c.cleared}"/></include>
            order by CHANNEL_KEY_, CHANNEL_TENANT_ID_, CLEARED_, FINISHED_AT_ limit 1) c_${i}
        </foreach>
    </select>

    <select id="lockFinished" resultType="io.github.flowablepubsub.store.CleanupMapper$Finished" flushCache="true">
        select ID_, MESSAGE_ID_, DEDUP_KEY_ from ${prefix}FLW_PUBSUB_INBOX
        where <include refid="pubsub.unindexed"><property name="column" value="STATE_"/></include> in ('DONE', 'DISCARDED') and ID_ <include refid="pubsub.inIds"/>
        order by ID_ for update skip locked
    </select>

    <select id="uncleared" resultType="io.github.flowablepubsub.inbox.InboxMessage" flushCache="true">
        <include refid="pubsub.select"/> <include refid="io.github.flowablepubsub.store.OperatorMapper.inboxMessage"/> where i.CLEARED_ = 0 and i.ID_ <include refid="pubsub.inIds"/>
        order by i.ID_
    </select>

    <update id="clear">
        update ${prefix}FLW_PUBSUB_INBOX
        set PAYLOAD_ = null, PAYLOAD_BYTES_ = null, ATTRIBUTES_ = '{}', LAST_ERROR_ = null, CLEARED_ = 1,
            ORIGINAL_BYTES_ = null, ORIGINAL_ATTRIBUTES_ = null
        where ID_ <include refid="pubsub.inIds"/>
    </update>

    <delete id="remove">
        delete from ${prefix}FLW_PUBSUB_INBOX where ID_ <include refid="pubsub.inIds"/>
    </delete>

    <select id="lockRows" resultType="io.github.flowablepubsub.store.CleanupMapper$LockRow" flushCache="true">
        <include refid="pubsub.select"/> l.ORDER_KEY_,
            case when l.CREATED_AT_ &lt;= <include refid="pubsub.ago"><property name="micros" value="#{micros}"/></include>
                and (select o.ID_ from <include refid="pubsub.openByLane"><property name="row" value="o"/></include>
                    where o.CHANNEL_KEY_ = l.CHANNEL_KEY_ and o.CHANNEL_TENANT_ID_ = l.CHANNEL_TENANT_ID_
                        and o.ORDER_KEY_ = l.ORDER_KEY_ and o.STATE_ = 'OPEN' limit 1) is null
                and (select w.ID_ from <include refid="pubsub.waitingByLane"><property name="row" value="w"/></include>
                    where w.CHANNEL_KEY_ = l.CHANNEL_KEY_ and w.CHANNEL_TENANT_ID_ = l.CHANNEL_TENANT_ID_
                        and w.ORDER_KEY_ = l.ORDER_KEY_ and w.STATE_ = 'WAITING' limit 1) is null
                then 1 else 0 end IDLE_
        from ${prefix}FLW_PUBSUB_LANE l
        where l.CHANNEL_KEY_ = #{channel.key} and l.CHANNEL_TENANT_ID_ = #{channel.tenantId}
            and l.ORDER_KEY_ > #{after}
        order by l.CHANNEL_KEY_, l.CHANNEL_TENANT_ID_, l.ORDER_KEY_ <include refid="pubsub.limit"/>
    </select>

    <select id="lockLanes" resultType="string" flushCache="true" lang="io.github.flowablepubsub.store.ManyValues">
        select ORDER_KEY_ from <include refid="pubsub.lanesByKey"><property name="columns" value="ORDER_KEY_"/></include>
        order by ORDER_KEY_ for update skip locked
    </select>

    <sql id="orderKeys"><foreach collection="orderKeys" item="key" separator=",">#{key}</foreach></sql>

    <delete id="removeLanes">
        delete from ${prefix}FLW_PUBSUB_LANE where
        <include refid="pubsub.hasKey">
            <property name="table" value="FLW_PUBSUB_LANE"/><property name="column" value="ORDER_KEY_"/>
            <property name="keys" value="orderKeys"/>
        </include>
    </delete>

</mapper>
