// For each [server, mechanism, user, token] one line: the topics that KafkaJS sees, or its refusal.
const { readFileSync } = require('fs');
const { Kafka, logLevel } = require('kafkajs');

async function list([server, mechanism, user, token]) {
  const admin = new Kafka({
    brokers: [server],
    logLevel: logLevel.NOTHING,
    retry: { retries: 0 },
    connectionTimeout: 20000,
    reauthenticationThreshold: 1000,
    socketFactory: ({ host, port, ssl, onConnect }) => require('tls').connect({ host, port, family: 4, ...ssl }, onConnect),
    ssl: { ca: readFileSync('ca.pem'), cert: readFileSync(`${user}.pem`), key: readFileSync(`${user}.key`) },
    sasl: mechanism === 'SSL' ? undefined
      : { mechanism, username: user, password: 'secret', oauthBearerProvider: async () => ({ value: token }) },
  }).admin();
  const seen = await admin.connect().then(() => admin.listTopics()).catch((refusal) => refusal.message);
  await admin.disconnect();
  return JSON.stringify(seen);
}

Promise.all(JSON.parse(process.argv[2]).map(list)).then((lines) => console.log(lines.join('\n')));
