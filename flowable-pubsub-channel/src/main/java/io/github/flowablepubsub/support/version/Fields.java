package io.github.flowablepubsub.support.version;

import org.apache.ibatis.reflection.DefaultReflectorFactory;
import org.apache.ibatis.reflection.MetaObject;
import org.apache.ibatis.reflection.ReflectorFactory;
import org.apache.ibatis.reflection.SystemMetaObject;

/** Accesses the properties of Flowable's objects by name. Its commands have no getters. */
final class Fields {

    private static final ReflectorFactory REFLECTORS = new DefaultReflectorFactory();

    private Fields() {}

    /** Returns the properties and fields of the object. */
    static MetaObject of(Object object) {
        return MetaObject.forObject(
                object,
                SystemMetaObject.DEFAULT_OBJECT_FACTORY,
                SystemMetaObject.DEFAULT_OBJECT_WRAPPER_FACTORY,
                REFLECTORS);
    }
}
