<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE mapper PUBLIC "-//mybatis.org//DTD Mapper 3.0//EN" "http://mybatis.org/dtd/mybatis-3-mapper.dtd">
<mapper namespace="io.github.flowablepubsub.store.ResourceMapper">

    <!-- A table's OID survives a failover and pg_upgrade, but not a dump. The other databases have nothing like it. -->
    <select id="database" resultType="string" flushCache="true" databaseId="postgres">
        select current_database() || ' (table OID ' || '${prefix}FLW_PUBSUB_RESOURCE'::regclass::oid || ')'
    </select>

    <select id="database" resultType="string" flushCache="true">
        select coalesce(database(), '')
    </select>

    <select id="all" resultType="io.github.flowablepubsub.store.ResourceMapper$Row" flushCache="true">
        select NAME_, EMULATOR_, DATABASE_, PROJECT_, RETENTION_ from ${prefix}FLW_PUBSUB_RESOURCE
    </select>

    <insert id="add">
        insert into ${prefix}FLW_PUBSUB_RESOURCE (NAME_, EMULATOR_, DATABASE_, PROJECT_, RETENTION_)
        values (#{name}, #{emulator}, #{database}, #{project, jdbcType=VARCHAR}, #{retention})
    </insert>

    <update id="claim">
        update ${prefix}FLW_PUBSUB_RESOURCE
        set DATABASE_ = #{database}, PROJECT_ = case when PROJECT_ is not null then #{project, jdbcType=VARCHAR} end
        where NAME_ = #{name} and EMULATOR_ = #{emulator}
    </update>

    <update id="setRetention">
        update ${prefix}FLW_PUBSUB_RESOURCE set RETENTION_ = #{retention} where NAME_ = #{name} and EMULATOR_ = #{emulator}
    </update>
</mapper>
