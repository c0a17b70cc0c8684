<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE mapper PUBLIC "-//mybatis.org//DTD Mapper 3.0//EN" "http://mybatis.org/dtd/mybatis-3-mapper.dtd">
<mapper namespace="io.github.flowablepubsub.store.LeftoverMapper">

    <sql id="rows">
        select ID_, CHANNEL_KEY_, TENANT_ID_, EVENT_KEY_, STATE_, REASON_, TRIGGERED_, PUBLISHED_AT_, NEXT_ATTEMPT_
        from ${prefix}FLW_PUBSUB_INBOX
    </sql>

    <!-- The third part finds a start message that has another correlation key, or none. -->
    <select id="neighbours" resultType="io.github.flowablepubsub.store.LeftoverMapper$Neighbour" flushCache="true">
        <include refid="pubsub.select"/> n.ID_, n.CHANNEL_KEY_, n.EVENT_KEY_, n.TRIGGERED_,
            <include refid="pubsub.micros"><property name="column" value="n.PUBLISHED_AT_"/></include> PUBLISHED_AT_,
            <include refid="pubsub.micros"><property name="column" value="n.NEXT_ATTEMPT_"/></include> DELIVERED_AT_,
            <include refid="pubsub.micros"><property name="column" value="t.NOW_"/></include> NOW_
        from (
            select * from (<include refid="rows"/> where CORRELATION_KEY_ = #{row.correlationKey} and ID_ &lt; #{row.id}
                order by CORRELATION_KEY_ desc, ID_ desc limit 100) older
            union all
            select * from (<include refid="rows"/> where CORRELATION_KEY_ = #{row.correlationKey} and ID_ > #{row.id}
                order by CORRELATION_KEY_ desc, ID_ desc limit 100) newer
            union all
            select * from (<include refid="rows"/> where INSTANCE_ID_ = #{instance} limit 100) own) n
        join (select TENANT_ID_, <include refid="pubsub.statementTime"/> NOW_
            from ${prefix}FLW_PUBSUB_INBOX where ID_ = #{row.id}) t on t.TENANT_ID_ = n.TENANT_ID_
        where n.EVENT_KEY_ is not null and n.NEXT_ATTEMPT_ is not null
            and (n.STATE_ = 'DONE' and n.TRIGGERED_ is not null
                or n.REASON_ = 'LEFTOVER' and n.EVENT_KEY_ = #{row.eventKey,jdbcType=VARCHAR} and n.CHANNEL_KEY_ = #{row.channelKey})
        order by n.NEXT_ATTEMPT_
    </select>

</mapper>
