<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE mapper PUBLIC "-//mybatis.org//DTD Mapper 3.0//EN" "http://mybatis.org/dtd/mybatis-3-mapper.dtd">
<mapper namespace="io.github.flowablepubsub.store.WatermarkMapper">

    <sql id="columns">CONSUMER_, SUBSCRIPTION_, STATE_, RECEIVED_UNTIL_, OLDEST_UNSTORED_, RECORDED_AT_, EXPIRES_AT_</sql>

    <sql id="values">
        values <foreach collection="rows" item="r" separator=",">(#{r.consumer}, #{r.subscription}, #{r.state},
            #{r.receivedUntil}, #{r.oldestUnstored, jdbcType=BIGINT}, #{r.recordedAt}, #{r.expiresAt})</foreach>
    </sql>

    <sql id="ofConsumers">
        where CONSUMER_ in <foreach collection="consumers" item="v" open="(" separator="," close=")">#{v}</foreach>
    </sql>

    <select id="clock" resultType="long" flushCache="true">
        <include refid="pubsub.select"/> <include refid="pubsub.clock"/>
    </select>

    <select id="all" resultType="io.github.flowablepubsub.store.WatermarkMapper$Row" flushCache="true">
        select <include refid="columns"/> from ${prefix}FLW_PUBSUB_WATERMARK
    </select>

    <update id="record" databaseId="h2">
        merge into ${prefix}FLW_PUBSUB_WATERMARK (<include refid="columns"/>) key (CONSUMER_) <include refid="values"/>
    </update>

    <update id="record" databaseId="postgres">
        insert into ${prefix}FLW_PUBSUB_WATERMARK (<include refid="columns"/>) <include refid="values"/>
        on conflict (CONSUMER_) do update set STATE_ = excluded.STATE_, RECEIVED_UNTIL_ = excluded.RECEIVED_UNTIL_,
            OLDEST_UNSTORED_ = excluded.OLDEST_UNSTORED_, RECORDED_AT_ = excluded.RECORDED_AT_, EXPIRES_AT_ = excluded.EXPIRES_AT_
    </update>

    <update id="record" databaseId="mysql">
        insert into ${prefix}FLW_PUBSUB_WATERMARK (<include refid="columns"/>) <include refid="values"/>
        on duplicate key update STATE_ = values(STATE_), RECEIVED_UNTIL_ = values(RECEIVED_UNTIL_),
            OLDEST_UNSTORED_ = values(OLDEST_UNSTORED_), RECORDED_AT_ = values(RECORDED_AT_), EXPIRES_AT_ = values(EXPIRES_AT_)
    </update>

    <select id="lock" resultType="string" flushCache="true">
        select CONSUMER_ from ${prefix}FLW_PUBSUB_WATERMARK <include refid="ofConsumers"/> for update skip locked
    </select>

    <delete id="remove">
        delete from ${prefix}FLW_PUBSUB_WATERMARK <include refid="ofConsumers"/>
    </delete>

    <select id="oldestYielding" resultType="long" flushCache="true">
        <include refid="pubsub.select"/> <include refid="pubsub.micros"><property name="column" value="min(PUBLISHED_AT_)"/></include>
        from <include refid="pubsub.openByLane"><property name="row" value="r"/></include>
        where CHANNEL_KEY_ = #{channel.key} and CHANNEL_TENANT_ID_ = #{channel.tenantId}
            and STATE_ = 'OPEN' and <include refid="pubsub.anyOrderKey"/> and REASON_ = 'YIELDING'
    </select>
</mapper>
