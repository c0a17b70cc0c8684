<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE mapper PUBLIC "-//mybatis.org//DTD Mapper 3.0//EN" "http://mybatis.org/dtd/mybatis-3-mapper.dtd">
<mapper namespace="io.github.flowablepubsub.store.CopyMapper">

    <sql id="recheck"><include refid="io.github.flowablepubsub.store.InboxMapper.recheck"/></sql>

    <select id="fingerprint" resultType="io.github.flowablepubsub.store.CopyMapper$Fingerprint" flushCache="true">
        select left(BODY_HASH_, 32) HASH_, left(ORIGINAL_HASH_, 32) ORIGINAL_, DEDUP_KEY_, <include refid="recheck"/> RECHECK_
        from ${prefix}FLW_PUBSUB_INBOX where ID_ = #{id}
    </select>

    <sql id="candidates">
        select ID_, CHANNEL_KEY_, CHANNEL_TENANT_ID_, TENANT_ID_, EVENT_KEY_, ORDER_KEY_, STATE_, REASON_, ATTEMPTS_,
            BODY_HASH_, ORIGINAL_HASH_, DEDUP_KEY_, RECHECK_
        from ${prefix}FLW_PUBSUB_INBOX
    </sql>

    <sql id="hashes"><foreach collection="own.hashes()" item="v" open="(" separator="," close=")">#{v}</foreach></sql>
    <sql id="sameEvent">
        EVENT_KEY_ in <foreach collection="events" item="v" open="(" separator="," close=")">#{v,jdbcType=VARCHAR}</foreach>
        and (#{message.tenantId} = '' or TENANT_ID_ in ('', #{message.tenantId}))
    </sql>
    <sql id="delivered">concat(STATE_, '') = 'DONE' and REASON_ is null</sql>
    <sql id="pending">concat(STATE_, '') in ('OPEN', 'WAITING')</sql>
    <sql id="searchesCopies">(coalesce(<include refid="recheck"/>, '') in ('COPIES', 'NEW_COPIES'))</sql>
    <sql id="sameChannel">CHANNEL_KEY_ = #{message.channelKey} and CHANNEL_TENANT_ID_ = #{message.channelTenantId}</sql>

    <!--
        No index has the hash, because every insert would pay for it. The messages without a correlation key can be most
        of the table, so only the nearest are compared. concat() and "+ 0" leave the index on the correlation key as the
        only one to use. ' unread' is the order key of UnreadLane.
    -->
    <select id="twin" resultType="long" flushCache="true">
        select ID_ from (
            <choose><when test="message.correlationKey() != null">
                <include refid="candidates"/> where CORRELATION_KEY_ = #{message.correlationKey} and ID_ + 0 &lt;&gt; #{message.id}
            </when><otherwise>
                select * from (<include refid="candidates"/> where CORRELATION_KEY_ is null and ID_ &lt; #{message.id}
                    order by CORRELATION_KEY_ desc, ID_ desc limit 1000) earlier_
                union all
                select * from (<include refid="candidates"/> where CORRELATION_KEY_ is null and ID_ > #{message.id}
                    order by CORRELATION_KEY_, ID_ limit 1000) later_
            </otherwise></choose>) c
        where <include refid="sameEvent"/>
            and ((left(BODY_HASH_, 32) in <include refid="hashes"/> or left(ORIGINAL_HASH_, 32) in <include refid="hashes"/>)
                <if test="own.dedupKey() != null">
                    and not (DEDUP_KEY_ is not null and <include refid="sameChannel"/>) or DEDUP_KEY_ = #{own.dedupKey}
                </if>)
            <if test="onlyRivals">
                and (<include refid="delivered"/> or <include refid="pending"/>
                    and not (<include refid="sameChannel"/> and ORDER_KEY_ in (#{message.orderKey}, ' unread')
                        and <include refid="searchesCopies"/>))
            </if>
            <if test="onlyNew">and (ID_ + 0 > #{message.id} or RECHECK_ is not null)</if>
        order by case STATE_ when 'DONE' then 0 when 'PARKED' then 2 when 'DISCARDED' then 3 else 1 end, ID_ + 0
        limit 1
    </select>

    <sql id="publishedAt">(select PUBLISHED_AT_ from ${prefix}FLW_PUBSUB_INBOX where ID_ = #{message.id})</sql>

    <select id="resend" resultType="long" flushCache="true">
        select ID_ from ${prefix}FLW_PUBSUB_INBOX
        where CORRELATION_KEY_ = #{message.correlationKey} and <include refid="sameEvent"/>
            and (PUBLISHED_AT_ > <include refid="publishedAt"/>
                or PUBLISHED_AT_ = <include refid="publishedAt"/> and ID_ + 0 > #{message.id})
            and (<include refid="delivered"/> or <include refid="pending"/> and not <include refid="searchesCopies"/>)
            <if test="deduplicated">
                and not (DEDUP_KEY_ is not null and EVENT_KEY_ = #{message.eventKey} and <include refid="sameChannel"/>)
            </if>
        order by case STATE_ when 'DONE' then 0 else 1 end, ID_ + 0
        limit 1
    </select>
</mapper>
