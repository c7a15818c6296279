// What people do with KafkaJS 2.2, one scenario a run: node kafkajs.js BOOTSTRAP SCENARIO NAME
// NAME is new for every run; topics and groups are called after it. Ends with 0 when everything was as expected.
const assert = require('assert')
const fs = require('fs')
const { Kafka, CompressionTypes, ConfigResourceTypes, logLevel } = require('kafkajs')

const [bootstrap, scenario, name] = process.argv.slice(2)
// By itself KafkaJS gives a connection one second, and a coordinator that loads about ten.
const patience = { connectionTimeout: 30_000, retry: { retries: 30, maxRetryTime: 2000 } }
const connection = { brokers: bootstrap.split(','), ...patience, ...security() }
const kafka = new Kafka({ clientId: 'compatibility', logLevel: logLevel.NOTHING, ...connection })
const admin = kafka.admin()

// The compatibility suite passes the TLS and SASL of its target as properties of librdkafka.
function security() {
  const file = process.env.SUITE_LIBRDKAFKA_PROPERTIES
  if (!file) return {}
  const properties = Object.fromEntries(fs.readFileSync(file, 'utf8').split('\n').map(line => line.split(/=(.*)/, 2)))
  const pem = kind => properties[`ssl.${kind}.location`] && fs.readFileSync(properties[`ssl.${kind}.location`])
  const ssl = { ca: pem('ca'), cert: pem('certificate'), key: pem('key') }
  if (properties['ssl.endpoint.identification.algorithm'] === 'none') ssl.checkServerIdentity = () => undefined
  const sasl = { mechanism: properties['sasl.mechanism'], username: properties['sasl.username'], password: properties['sasl.password'] }
  return { ssl: properties['security.protocol'].endsWith('SSL') && ssl, sasl: sasl.mechanism && sasl }
}

// Brokers learn of a change after its response.
async function eventually(check) {
  for (const end = Date.now() + 60000; ; await new Promise(r => setTimeout(r, 50))) {
    try {
      return await check()
    } catch (error) {
      if (Date.now() > end) throw error
    }
  }
}

async function create(topic, numPartitions = 1, configEntries = []) {
  assert(await admin.createTopics({ topics: [{ topic, numPartitions, configEntries }], waitForLeaders: false }))
  await eventually(async () => assert((await admin.listTopics()).includes(topic)))
}

// KafkaJS waits up to 5 s for records and beats every 3 s; the scenarios need neither.
const consumerOf = groupId => kafka.consumer({ groupId, maxWaitTimeInMs: 200, heartbeatInterval: 300 })

const numbered = count => [...Array(count).keys()].map(i => ({ key: `k${i}`, value: `v${i}` }))

async function send(topic, messages, options) {
  const producer = kafka.producer()
  await producer.connect()
  const answers = await producer.send({ topic, messages, acks: -1, ...options })
  await producer.disconnect()
  return answers
}

async function untilCommitted(groupId, offsets) {
  const committed = async () => (await admin.fetchOffsets({ groupId, topics: [name] }))[0].partitions.map(p => p.offset)
  await eventually(async () => assert.deepStrictEqual(await committed(), offsets))
}

// Runs a consumer until `done(messages)`; leaves the group before it returns what was read.
async function consume(groupId, topic, done, { before, each } = {}) {
  const consumer = consumerOf(groupId)
  const messages = []
  await consumer.connect()
  await consumer.subscribe({ topics: [topic], fromBeginning: true })
  await new Promise((resolve, reject) => {
    consumer.on(consumer.events.CRASH, event => reject(event.payload.error))
    consumer
      .run({
        eachMessage: async ({ partition, message }) => {
          messages.push({ partition, offset: message.offset, value: message.value && message.value.toString(), headers: message.headers })
          if (each) await each(consumer, messages)
          if (done(messages)) resolve()
        },
      })
      .catch(reject)
    if (before) before(consumer)
  })
  await consumer.disconnect()
  return messages
}

const scenarios = {
  async records() {
    for (const compression of [CompressionTypes.None, CompressionTypes.GZIP]) {
      const topic = `${name}-${compression}`
      await create(topic)
      const withHeaders = { key: null, value: 'h', headers: { one: '1', two: Buffer.from([0, 255]) } }
      const sent = [...numbered(50), { key: 'gone', value: null }, withHeaders]
      const [answer] = await send(topic, sent, { compression })
      assert.deepStrictEqual([answer.errorCode, answer.baseOffset], [0, '0'])
      const read = await consume(`${topic}-group`, topic, all => all.length === sent.length)
      assert.deepStrictEqual(read.map(m => m.value), sent.map(m => m.value))
      assert.strictEqual(read[51].headers.one.toString(), '1')
      assert.deepStrictEqual(read[51].headers.two, Buffer.from([0, 255]))
    }
  },

  async group() {
    await create(name, 4)
    await send(name, [...Array(40).keys()].map(i => ({ partition: i % 4, value: `v${i}` })))

    const joined = [consumerOf(name), consumerOf(name)]
    const seen = new Set()
    const shares = new Map()
    for (const consumer of joined) {
      await consumer.connect()
      await consumer.subscribe({ topics: [name], fromBeginning: true })
      consumer.on(consumer.events.GROUP_JOIN, event => shares.set(consumer, event.payload.memberAssignment[name] || []))
      await consumer.run({ eachMessage: async ({ partition, message }) => seen.add(`${partition}:${message.offset}`) })
    }
    while (seen.size < 40 || ![...shares.values()].every(share => share.length === 2) || shares.size < 2) {
      await new Promise(r => setTimeout(r, 50))
    }

    const { groups: [described] } = await admin.describeGroups([name])
    assert.strictEqual(described.state, 'Stable')
    assert.strictEqual(described.members.length, 2)
    // A commit that the rebalance refused is made up for by who reads those records again.
    await untilCommitted(name, ['10', '10', '10', '10'])
    for (const consumer of joined) await consumer.disconnect()
    await admin.setOffsets({ groupId: name, topic: name, partitions: [{ partition: 2, offset: '7', metadata: 'note' }] })
    const again = await consume(name, name, all => all.length === 3)
    assert.deepStrictEqual(again.map(m => `${m.partition}:${m.offset}`), ['2:7', '2:8', '2:9'])
    assert((await admin.listGroups()).groups.some(g => g.groupId === name && g.protocolType === 'consumer'))
    await admin.deleteGroups([name])
    assert(!(await admin.listGroups()).groups.some(g => g.groupId === name))
  },

  async positions() {
    await create(name)
    await send(name, numbered(10))
    const seeked = await consume(name, name, all => all.length === 3, {
      before: consumer => consumer.seek({ topic: name, partition: 0, offset: '7' }),
    })
    assert.deepStrictEqual(seeked.map(m => m.offset), ['7', '8', '9'])

    let resumed = false
    const paused = await consume(`${name}-paused`, name, all => all.length === 10, {
      each: async (consumer, all) => {
        if (all.length !== 5) return
        consumer.pause([{ topic: name }])
        setTimeout(() => { resumed = true; consumer.resume([{ topic: name }]) }, 300)
      },
    })
    assert(resumed)
    assert.deepStrictEqual(paused.map(m => m.value), numbered(10).map(m => m.value))
    const [byTime] = await admin.fetchTopicOffsetsByTimestamp(name, Date.now() + 60000)
    assert.strictEqual(byTime.offset, '10')
  },

  async transactions() {
    const output = `${name}-output`
    await create(name)
    await create(output)
    await send(name, numbered(6))
    const producer = kafka.producer({ transactionalId: name, maxInFlightRequests: 1, idempotent: true })
    await producer.connect()
    const consumerGroupId = `${name}-group`

    const aborted = await producer.transaction()
    await aborted.send({ topic: output, messages: numbered(3) })
    await aborted.sendOffsets({ consumerGroupId, topics: [{ topic: name, partitions: [{ partition: 0, offset: '6' }] }] })
    await aborted.abort()
    assert.deepStrictEqual((await admin.fetchOffsets({ groupId: consumerGroupId, topics: [name] }))[0].partitions[0].offset, '-1')

    const committed = await producer.transaction()
    await committed.send({ topic: output, messages: [{ value: 'kept' }] })
    await committed.sendOffsets({ consumerGroupId, topics: [{ topic: name, partitions: [{ partition: 0, offset: '4' }] }] })
    await committed.commit()
    await producer.disconnect()

    assert.deepStrictEqual((await consume(`${output}-group`, output, all => all.length === 1)).map(m => m.value), ['kept'])
    // The marker of the offsets may be later than that of the records.
    await untilCommitted(consumerGroupId, ['4'])
    const rest = await consume(consumerGroupId, name, all => all.length === 2)
    assert.deepStrictEqual(rest.map(m => m.value), ['v4', 'v5'])
  },

  async admin() {
    const { brokers, controller, clusterId } = await admin.describeCluster()
    assert(brokers.some(broker => broker.nodeId === controller) && clusterId)
    await create(name, 2, [{ name: 'retention.ms', value: '600000' }])
    assert(!(await admin.createTopics({ topics: [{ topic: name }] })))
    await admin.createPartitions({ topicPartitions: [{ topic: name, count: 3 }] })
    await eventually(async () => assert.strictEqual((await admin.fetchTopicMetadata({ topics: [name] })).topics[0].partitions.length, 3))

    const resource = { type: ConfigResourceTypes.TOPIC, name }
    const retention = async () => (await admin.describeConfigs(
      { includeSynonyms: false, resources: [{ ...resource, configNames: ['retention.ms'] }] }))
      .resources[0].configEntries[0].configValue
    assert.strictEqual(await retention(), '600000')
    await admin.alterConfigs(
      { validateOnly: false, resources: [{ ...resource, configEntries: [{ name: 'retention.ms', value: '700000' }] }] })
    await eventually(async () => assert.strictEqual(await retention(), '700000'))

    await send(name, [...Array(10).keys()].map(() => ({ partition: 1, value: 'x' })))
    await admin.deleteTopicRecords({ topic: name, partitions: [{ partition: 1, offset: '4' }] })
    const offsets = await admin.fetchTopicOffsets(name)
    assert.deepStrictEqual(offsets.filter(p => p.partition === 1).map(p => [p.low, p.high]), [['4', '10']])
    await admin.deleteTopics({ topics: [name] })
    await eventually(async () => assert(!(await admin.listTopics()).includes(name)))
  },
}

async function run() {
  await admin.connect()
  await scenarios[scenario]()
  await admin.disconnect()
}

run().then(() => process.exit(0), error => {
  console.error(error)
  process.exit(1)
})
