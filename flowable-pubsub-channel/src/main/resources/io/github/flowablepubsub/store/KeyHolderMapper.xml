<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE mapper PUBLIC "-//mybatis.org//DTD Mapper 3.0//EN" "http://mybatis.org/dtd/mybatis-3-mapper.dtd">
<mapper namespace="io.github.flowablepubsub.store.KeyHolderMapper">

    <select id="endedCases" resultType="string" flushCache="true">
        select ID_ from (select ID_, BUSINESS_KEY_ from ${prefix}ACT_CMMN_HI_CASE_INST
            where END_TIME_ is not null order by END_TIME_ desc limit 10000) c
        where BUSINESS_KEY_ = #{businessKey} limit #{limit}
    </select>

    <select id="withValues" resultType="string" flushCache="true">
        select INSTANCE_ from (select coalesce(PROC_INST_ID_, SCOPE_ID_) INSTANCE_, TEXT_ from ${prefix}ACT_RU_VARIABLE
            where TEXT_ in <foreach collection="values" item="v" open="(" separator="," close=")">#{v}</foreach>) v
        where INSTANCE_ is not null
        group by INSTANCE_ having count(distinct TEXT_) >= ${values.size()} limit #{limit}
    </select>

    <select id="countVariables" resultType="int" flushCache="true">
        select count(*) from (select 1 ONE_ from ${prefix}ACT_RU_VARIABLE limit #{limit}) v
    </select>

    <select id="anyInstanceOf" resultType="string" flushCache="true">
        select e.PROC_INST_ID_ from ${prefix}ACT_RE_PROCDEF d join ${prefix}ACT_RU_EXECUTION e on e.PROC_DEF_ID_ = d.ID_
        where d.KEY_ = #{process} limit 1
    </select>

</mapper>
