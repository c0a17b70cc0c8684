<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE mapper PUBLIC "-//mybatis.org//DTD Mapper 3.0//EN" "http://mybatis.org/dtd/mybatis-3-mapper.dtd">
<mapper namespace="io.github.flowablepubsub.store.LeftoverMapper">

    <sql id="tenant"><include refid="io.github.flowablepubsub.store.InboxMapper.tenant"/> TENANT_ID_</sql>

    <sql id="rows">
        select ID_, CHANNEL_KEY_, <include refid="tenant"/>, EVENT_KEY_, STATE_, REASON_, TRIGGERED_, PUBLISHED_AT_, NEXT_ATTEMPT_
        from ${prefix}FLW_PUBSUB_INBOX
    </sql>

    <!-- The third part finds a start message that has another correlation key, or none. -->
    <select id="neighbours" resultType="io.github.flowablepubsub.store.LeftoverMapper$Neighbour" flushCache="true">
        <include refid="pubsub.select"/> n.ID_, case when n.REASON_ = 'LEFTOVER' then 1 else 0 end LEFTOVER_, n.TRIGGERED_,
            <include refid="pubsub.micros"><property name="column" value="n.PUBLISHED_AT_"/></include> PUBLISHED_AT_,
            <include refid="pubsub.micros"><property name="column" value="n.NEXT_ATTEMPT_"/></include> DELIVERED_AT_
        from (
            select * from (<include refid="rows"/> where CORRELATION_KEY_ = #{key} and ID_ &lt; #{row}
                order by CORRELATION_KEY_ desc, ID_ desc limit 100) older
            union all
            select * from (<include refid="rows"/> where CORRELATION_KEY_ = #{key} and ID_ > #{row}
                order by CORRELATION_KEY_ desc, ID_ desc limit 100) newer
            <foreach collection="instances" item="instance" index="i">
            union all
            select * from (<include refid="rows"/> where INSTANCE_ID_ = #{instance} limit 100) own_${i}
            </foreach>) n
        join (select <include refid="tenant"/>, CHANNEL_KEY_, EVENT_KEY_ from ${prefix}FLW_PUBSUB_INBOX where ID_ = #{row}) t
            on t.TENANT_ID_ = n.TENANT_ID_
        where n.EVENT_KEY_ is not null and n.NEXT_ATTEMPT_ is not null
            and (n.STATE_ = 'DONE' and n.REASON_ is null
                or n.REASON_ = 'LEFTOVER' and n.EVENT_KEY_ = t.EVENT_KEY_ and n.CHANNEL_KEY_ = t.CHANNEL_KEY_)
        order by n.NEXT_ATTEMPT_ desc
    </select>

    <select id="setFields" resultType="io.github.flowablepubsub.store.LeftoverMapper$SetFields" flushCache="true">
        select EVENT_KEY_, FIELD_HASHES_ from ${prefix}FLW_PUBSUB_INBOX
        where INSTANCE_ID_ = #{instance} and EVENT_KEY_ is not null and FIELD_HASHES_ is not null
        order by NEXT_ATTEMPT_ desc limit 100
    </select>

</mapper>
