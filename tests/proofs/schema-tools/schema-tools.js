// Exchanges records of the three formats between the console tools and Confluent's serializers for JavaScript. Run by schema-tools.
const assert = require('node:assert');
const { execFileSync } = require('node:child_process');
const confluent = require('@confluentinc/schemaregistry');
const { create, createFileRegistry } = require('@bufbuild/protobuf');
const { FileDescriptorProtoSchema, file_google_protobuf_timestamp: timestampFile } = require('@bufbuild/protobuf/wkt');
const { Kafka, logLevel } = require('kafkajs');

const [home, servers, url] = process.argv.slice(2);
const client = new confluent.SchemaRegistryClient({ baseURLs: [url] });
const kafka = new Kafka({ brokers: [servers], logLevel: logLevel.NOTHING });
const value = confluent.SerdeType.VALUE;
const registering = { autoRegisterSchemas: true };

// The record is the second message of its file, so that its message index is not the default.
const file = create(FileDescriptorProtoSchema, {
    name: 'order.proto',
    package: 'shop',
    syntax: 'proto3',
    dependency: ['google/protobuf/timestamp.proto'],
    messageType: [{ name: 'Unused' }, {
        name: 'Order',
        field: [
            { name: 'name', jsonName: 'name', number: 1, label: 1, type: 9 },
            { name: 'count', jsonName: 'count', number: 2, label: 1, type: 17 },
            { name: 'at', jsonName: 'at', number: 3, label: 1, type: 11, typeName: '.google.protobuf.Timestamp' },
        ],
    }],
});
const orderType = createFileRegistry(file, () => timestampFile).getMessage('shop.Order');
const protobufSerializer = new confluent.ProtobufSerializer(client, value, registering);
protobufSerializer.registry.add(orderType);
const order = { name: 'Müller', count: -3 };
const formats = [
    ['Avro', new confluent.AvroSerializer(client, value, registering), confluent.AvroDeserializer, order, []],
    ['json.JsonSchema', new confluent.JsonSerializer(client, value, registering), confluent.JsonDeserializer, order, []],
    ['protobuf.Protobuf', protobufSerializer, confluent.ProtobufDeserializer, create(orderType, order),
        ['--reader-property', 'value.schema.full.name=shop.Order']],
];

function tool(name, topic, options, input) {
    const words = [name, '--bootstrap-server', servers, '--topic', topic, ...options];
    return execFileSync(`${home}/kafka-broker`, words, { input, timeout: 60000 });
}

async function main() {
    const producer = kafka.producer();
    await producer.connect();
    for (const [format, serializer, Deserializer, record, readerOptions] of formats) {
        const topic = format.replace('.', '-');
        const fromStart = ['--partition', '0', '--max-messages', '1', '--offset'];
        tool('topics', topic, ['--create']);
        const written = await serializer.serialize(topic, record);
        await producer.send({ topic, messages: [{ value: written }] });
        const line = tool('console-consumer', topic, [...fromStart, '0',
            '--formatter', `io.confluent.kafka.formatter.${format}MessageFormatter`, '--formatter-property', `schema.registry.url=${url}`]);
        assert.deepStrictEqual(JSON.parse(line), order);

        tool('console-producer', topic, ['--line-reader', `io.confluent.kafka.formatter.${format}MessageReader`, ...readerOptions,
            '--reader-property', `schema.registry.url=${url}`, '--reader-property', 'use.latest.version=true'], line);
        const sent = tool('console-consumer', topic, [...fromStart, '1', '--formatter-property', 'line.separator=']);
        assert.deepStrictEqual(sent, written);
        const { name, count } = await new Deserializer(client, value, {}).deserialize(topic, sent);
        assert.deepStrictEqual({ name, count }, order);
        console.log(`ok ${format}: ${line.toString().trim()} = ${sent.toString('hex')}`);
    }

    await producer.disconnect();
}

main();
