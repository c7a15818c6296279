import java.time.Duration;
import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.acl.*;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.*;
import org.apache.kafka.common.resource.*;
import org.apache.kafka.common.serialization.*;

/** What the pages of kafka-ui and AKHQ ask a cluster: one line an answer, without what differs from run to run. */
@SuppressWarnings({"deprecation", "removal"})
public class OtherConsoles {
    static final TopicPartition FIRST = new TopicPartition("orders", 0);
    static final List<String> TOPICS = List.of("orders"), GROUPS = List.of("billing");
    static final ConfigResource BROKER = new ConfigResource(ConfigResource.Type.BROKER, "1");
    static final ConfigResource TOPIC = new ConfigResource(ConfigResource.Type.TOPIC, "orders");
    static final long TIME = 1_700_000_000_000L;
    static Admin admin;

    public static void main(String[] arguments) throws Exception {
        Map<String, Object> settings = Map.of(
            "bootstrap.servers", arguments[0], "client.id", "page", "group.id", "billing", "enable.auto.commit", false,
            "auto.offset.reset", "earliest");
        admin = Admin.create(settings);
        cluster();
        topics();
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
             var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            messages(producer, consumer);
        }
        offsets();
        security();
        change("delete topic", admin.deleteTopics(TOPICS).all());
        show("deleted topic", admin.describeTopics(TOPICS).allTopicNames());
        admin.close();
    }

    static void cluster() throws Exception {
        var cluster = admin.describeCluster(new DescribeClusterOptions().includeAuthorizedOperations(true));
        show("brokers", cluster.nodes());
        show("controller", cluster.controller());
        show("cluster", cluster.clusterId());
        show("rights", cluster.authorizedOperations().thenApply(TreeSet::new));
        show("version", admin.describeFeatures().featureMetadata().thenApply(all -> all.finalizedFeatures().get("metadata.version")));
        show("quorum", admin.describeMetadataQuorum().quorumInfo().thenApply(one -> List.of(one.leaderId(), one.voters().size())));
        configure(BROKER, "log.cleaner.threads", "2");
        Config config = admin.describeConfigs(List.of(BROKER)).all().get().get(BROKER);
        for (String name : List.of("inter.broker.protocol.version", "delete.topic.enable", "log.cleaner.threads", "process.roles")) {
            System.out.println(config.get(name));
        }
    }

    static void topics() throws Exception {
        change("create", admin.createTopics(List.of(new NewTopic("orders", Optional.of(2), Optional.empty()))).all());
        change("grow", admin.createPartitions(Map.of("orders", NewPartitions.increaseTo(3))).all());
        change("reassign", admin.alterPartitionReassignments(Map.of(FIRST, Optional.of(new NewPartitionReassignment(List.of(1))))).all());
        configure(TOPIC, "retention.ms", "-1");
        show("partitions", admin.describeTopics(TOPICS).allTopicNames().thenApply(all -> all.get("orders").partitions()));
        var options = new DescribeConfigsOptions().includeSynonyms(true).includeDocumentation(true);
        admin.describeConfigs(List.of(TOPIC), options).all().get().get(TOPIC).entries().stream()
            .map(one -> Arrays.asList(one.name(), one.value(), one.source(), one.synonyms(), one.documentation().isEmpty()).toString())
            .sorted().forEach(System.out::println);
    }

    static void messages(Producer<String, String> producer, Consumer<String, String> consumer) throws Exception {
        for (int index = 0; index < 3; index++) {
            show("send", producer.send(new ProducerRecord<>("orders", 0, TIME + index, "key", index == 2 ? null : "value")));
        }
        show("producers", admin.describeProducers(List.of(FIRST)).partitionResult(FIRST));
        var directory = admin.describeLogDirs(List.of(1)).allDescriptions().get().get(1).entrySet().iterator().next();
        System.out.println(directory.getValue().replicaInfos().get(FIRST));
        show("move", admin.alterReplicaLogDirs(Map.of(new TopicPartitionReplica("orders", 0, 1), directory.getKey())).all());
        System.out.println(List.of(consumer.offsetsForTimes(Map.of(FIRST, TIME + 1)), consumer.endOffsets(List.of(FIRST))));
        consumer.assign(List.of(FIRST));
        consumer.seek(FIRST, 1);
        consumer.poll(Duration.ofMinutes(1)).forEach(System.out::println);
        consumer.unsubscribe();
        consumer.subscribe(TOPICS);
        System.out.println(consumer.poll(Duration.ofMinutes(1)).count());
        consumer.commitSync();
        show("groups", admin.listConsumerGroups().all());
        // Without the id of the member, and the order in which Java keeps a set.
        show("group", admin.describeConsumerGroups(GROUPS).all()
            .thenApply(all -> all.toString().replaceAll("page-[-\\w]+|(?<=orders-)\\d", "")));
        show("delete a group in use", admin.deleteConsumerGroups(GROUPS).all());
    }

    static void offsets() throws Exception {
        show("topics", admin.listTopics(new ListTopicsOptions().listInternal(true)).names());
        show("reset", admin.alterConsumerGroupOffsets("billing", Map.of(FIRST, new OffsetAndMetadata(1))).all());
        show("committed", admin.listConsumerGroupOffsets(Map.of("billing", new ListConsumerGroupOffsetsSpec())).all());
        show("clear", admin.deleteRecords(Map.of(FIRST, RecordsToDelete.beforeOffset(1))).all());
        for (OffsetSpec spec : List.of(OffsetSpec.earliest(), OffsetSpec.latest(), OffsetSpec.forTimestamp(TIME + 2))) {
            show("offset", admin.listOffsets(Map.of(FIRST, spec)).all());
        }
        show("delete offsets", admin.deleteConsumerGroupOffsets("billing", Set.of(FIRST)).all());
        show("delete group", admin.deleteConsumerGroups(GROUPS).all());
    }

    static void security() throws Exception {
        var acl = new AclBinding(
            new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL),
            new AccessControlEntry("User:ann", "*", AclOperation.READ, AclPermissionType.ALLOW));
        change("add ACL", admin.createAcls(List.of(acl)).all());
        show("ACLs", admin.describeAcls(AclBindingFilter.ANY).values());
        show("remove ACL", admin.deleteAcls(List.of(acl.toFilter())).all());
        var quota = new ClientQuotaAlteration(
            new ClientQuotaEntity(Map.of("user", "ann")), List.of(new ClientQuotaAlteration.Op("producer_byte_rate", 1024.0)));
        change("set quota", admin.alterClientQuotas(List.of(quota)).all());
        show("quotas", admin.describeClientQuotas(ClientQuotaFilter.all()).entities());
    }

    static void configure(ConfigResource resource, String name, String value) throws Exception {
        var set = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
        change("set " + name, admin.incrementalAlterConfigs(Map.of(resource, List.of(set))).all());
    }

    /** Kafka's broker learns of a change a moment after it is answered. */
    static void change(String what, Future<?> answer) throws Exception {
        show(what, answer);
        Thread.sleep(1500);
    }

    static void show(String what, Future<?> answer) throws Exception {
        try {
            System.out.println(what + ": " + answer.get());
        } catch (ExecutionException refused) {
            System.out.println(what + ": " + refused.getCause().getClass().getSimpleName());
        }
    }
}
