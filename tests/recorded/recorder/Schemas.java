import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Field;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;

/** Inspects the schemas that Kafka generates for each version of a message or struct. */
final class Schemas {
    /** By version, with null for a version that does not exist. */
    static Schema[] of(Class<?> struct) throws ReflectiveOperationException {
        return (Schema[]) struct.getField("SCHEMAS").get(null);
    }

    static boolean isFlexible(Schema schema) {
        return Arrays.stream(schema.fields()).anyMatch(field -> field.def.type instanceof TaggedFields);
    }

    static List<Field> untaggedFields(Schema schema) {
        return Arrays.stream(schema.fields()).map(field -> field.def).filter(field -> !(field.type instanceof TaggedFields)).toList();
    }

    static SortedMap<Integer, Field> taggedFields(Schema schema) {
        SortedMap<Integer, Field> fields = new TreeMap<>();
        for (BoundField field : schema.fields()) {
            if (field.def.type instanceof TaggedFields tagged) fields.putAll(tagged.fields());
        }
        return fields;
    }

    /** The highest tag that any version knows, or -1. */
    static int highestTag(Class<?> struct) throws ReflectiveOperationException {
        return Arrays.stream(of(struct))
            .filter(Objects::nonNull)
            .flatMap(schema -> taggedFields(schema).keySet().stream())
            .reduce(-1, Math::max);
    }

    /** The types of all fields, where a struct or an array of structs is replaced by the types of its own fields. */
    static List<Type> leafTypes(Schema schema) {
        List<Field> fields = new ArrayList<>(untaggedFields(schema));
        fields.addAll(taggedFields(schema).values());
        List<Type> leaves = new ArrayList<>();
        for (Field field : fields) {
            if (field.type.arrayElementType().orElse(field.type) instanceof Schema struct) {
                leaves.addAll(leafTypes(struct));
            } else {
                leaves.add(field.type);
            }
        }
        return leaves;
    }

    /** The name of a primitive type, such as STRING, whatever its encoding. */
    static String nameOf(Type type) {
        return ((Type.DocumentedType) type).typeName().replace("COMPACT_", "").replace("NULLABLE_", "");
    }
}
