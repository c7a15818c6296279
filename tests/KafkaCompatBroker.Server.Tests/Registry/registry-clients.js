// The two Node.js clients of a Schema Registry, with no setting but its URL. Each registers the schema, reads the given record, and writes
// one of its own: node registry-clients.js URL TYPE SCHEMA RECORD_IN_BASE64. Prints what all have read, and the records, as JSON.
const { create, toJson } = require('@bufbuild/protobuf');
const { SourceContextSchema } = require('@bufbuild/protobuf/wkt');
const confluent = require('@confluentinc/schemaregistry');
const { SchemaRegistry } = require('@kafkajs/confluent-schema-registry');

const [url, type, schema, given] = process.argv.slice(2);
const topic = 'files';
const subject = `${topic}-value`;
const isProtobuf = type === 'PROTOBUF';

async function confluentClient() {
    const client = new confluent.SchemaRegistryClient({ baseURLs: [url] });
    const format = { AVRO: 'Avro', JSON: 'Json', PROTOBUF: 'Protobuf' }[type];

    // Only a Protobuf message brings its schema. For the others the serializer would guess one from the record.
    if (!isProtobuf) await client.register(subject, { schemaType: type, schema });
    const choice = isProtobuf ? { autoRegisterSchemas: true } : { useLatestVersion: true };
    const serializer = new confluent[`${format}Serializer`](client, confluent.SerdeType.VALUE, choice);
    const deserializer = new confluent[`${format}Deserializer`](client, confluent.SerdeType.VALUE, {});
    serializer.registry?.add(SourceContextSchema);
    return {
        write: fileName => serializer.serialize(topic, isProtobuf ? create(SourceContextSchema, { fileName }) : { fileName }),
        async read(bytes) {
            const record = await deserializer.deserialize(topic, bytes);
            return (isProtobuf ? toJson(SourceContextSchema, record) : record).fileName;
        },
    };
}

async function kafkaJsClient() {
    const { id } = await new SchemaRegistry({ host: url }).register({ type, schema }, { subject });

    // A new instance has to fetch the schema. This client neither writes nor expects Protobuf's message index.
    const registry = new SchemaRegistry({ host: url });
    const splice = (bytes, from, ...index) =>
        isProtobuf ? Buffer.from([...bytes.subarray(0, 5), ...index, ...bytes.subarray(from)]) : bytes;
    return {
        write: async fileName => splice(await registry.encode(id, { fileName }), 5, 0),
        read: async bytes => (await registry.decode(splice(bytes, 6))).fileName,
    };
}

async function main() {
    const clients = { confluent: await confluentClient(), kafkajs: await kafkaJsClient() };
    const records = [Buffer.from(given, 'base64')];
    for (const [name, client] of Object.entries(clients)) records.push(await client.write(name));
    const read = await Promise.all(Object.values(clients).flatMap(client => records.map(client.read)));
    console.log(JSON.stringify({ read, records: records.map(record => record.toString('base64')) }));
}

main();
