import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.*;
import org.apache.kafka.common.acl.*;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.protocol.*;
import org.apache.kafka.common.quota.*;
import org.apache.kafka.common.record.internal.*;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.serialization.*;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.TimeUnit;
import java.util.stream.*;
import java.util.zip.GZIPInputStream;

/**
 * Reads everything from a cluster with Apache Kafka's classes, and compares it with a manifest.
 *   DataDir BOOTSTRAP MANIFEST.json.gz [--write]    --write also appends, repeats a batch, and resumes a transaction and a group
 */
public final class DataDir {
    static final Set<String> INTERNAL = Set.of("__consumer_offsets", "__transaction_state", "__share_group_state");
    static String bootstrap;
    static Admin admin;
    static final Map<String, Raw> raws = new HashMap<>();
    static Raw raw(String at) throws Exception {
        Raw r = raws.get(at);
        if (r == null) raws.put(at, r = new Raw(at));
        return r;
    }
    static <T> T get(KafkaFuture<T> f) throws Exception {
        return f.get(20, TimeUnit.SECONDS);
    }
    static String b64(ByteBuffer b) {
        return b == null ? null : Base64.getEncoder().encodeToString(Json.bytes(b));
    }

    // ---- reading a cluster ---------------------------------------------------------------------------------------
    static ArrayNode batches(byte[] bytes) {
        ArrayNode out = Json.arr();
        for (MutableRecordBatch b : MemoryRecords.readableRecords(ByteBuffer.wrap(bytes)).batches()) {
            b.ensureValid();
            ObjectNode o = Json.obj()
                               .put("baseOffset", b.baseOffset())
                               .put("lastOffset", b.lastOffset())
                               .put("leaderEpoch", b.partitionLeaderEpoch())
                               .put("compression", b.compressionType().name)
                               .put("timestampType", b.timestampType().name)
                               .put("maxTimestamp", b.maxTimestamp());
            if (b.hasProducerId())
                o.put("producerId", b.producerId()).put("producerEpoch", b.producerEpoch()).put("baseSequence", b.baseSequence());
            if (b.isTransactional()) o.put("transactional", true);
            if (b.deleteHorizonMs().isPresent()) o.put("deleteHorizonMs", b.deleteHorizonMs().getAsLong());
            ArrayNode rs = o.putArray("records");
            for (Record r : b) {
                ObjectNode e = Json.obj()
                                   .put("offset", r.offset())
                                   .put("timestamp", r.timestamp())
                                   .put("key", b64(r.key()))
                                   .put("value", b64(r.value()));
                if (b.isControlBatch()) o.put("control", ControlRecordType.parse(r.key()).name());
                ArrayNode hs = Json.arr();
                for (Header h : r.headers())
                    hs.add(Json.arr().add(h.key()).add(h.value() == null ? null : Base64.getEncoder().encodeToString(h.value())));
                if (hs.size() > 0) e.set("headers", hs);
                rs.add(e);
            }
            out.add(o);
        }
        return out;
    }
    static FetchResponseData.PartitionData fetch(Raw r, String topic, int p, long offset, int isolation) throws Exception {
        FetchRequestData f =
            new FetchRequestData()
                .setReplicaId(-1)
                .setMaxWaitMs(100)
                .setMinBytes(1)
                .setMaxBytes(1 << 24)
                .setIsolationLevel((byte) isolation)
                .setTopics(List.of(new FetchRequestData.FetchTopic().setTopic(topic).setPartitions(
                    List.of(new FetchRequestData.FetchPartition().setPartition(p).setFetchOffset(offset).setPartitionMaxBytes(1 << 20)))));
        FetchResponseData x = r.call(ApiKeys.FETCH, 12, f);
        if (x.errorCode() != 0) throw new IllegalStateException("fetch " + Errors.forCode(x.errorCode()));
        if (x.responses().isEmpty()) {
            Thread.sleep(Math.max(50, x.throttleTimeMs()));
            return fetch(r, topic, p, offset, isolation);
        } // a throttled fetch is answered without partitions
        FetchResponseData.PartitionData d = x.responses().get(0).partitions().get(0);
        if (d.errorCode() != 0)
            throw new IllegalStateException("fetch " + topic + "-" + p + "@" + offset + " " + Errors.forCode(d.errorCode()));
        return d;
    }
    static ObjectNode listOffset(Raw r, String topic, int p, long ts, int isolation) throws Exception {
        ListOffsetsResponseData x = r.call(ApiKeys.LIST_OFFSETS, 8,
            new ListOffsetsRequestData()
                .setReplicaId(-1)
                .setIsolationLevel((byte) isolation)
                .setTopics(List.of(new ListOffsetsRequestData.ListOffsetsTopic().setName(topic).setPartitions(
                    List.of(new ListOffsetsRequestData.ListOffsetsPartition().setPartitionIndex(p).setTimestamp(ts))))));
        ListOffsetsResponseData.ListOffsetsPartitionResponse y = x.topics().get(0).partitions().get(0);
        ObjectNode o = Json.obj().put("offset", y.offset()).put("timestamp", y.timestamp()).put("leaderEpoch", y.leaderEpoch());
        if (y.errorCode() != 0) o.put("error", Errors.forCode(y.errorCode()).name());
        return o;
    }
    static ObjectNode partition(String topic, TopicPartitionInfo info, JsonNode expected) throws Exception {
        int p = info.partition();
        if (info.leader() == null) throw new IllegalStateException(topic + "-" + p + " has no leader");
        Raw r = raw(info.leader().host() + ":" + info.leader().port());
        ObjectNode o = Json.obj().put("partition", p);
        o.set("replicas", Json.MAPPER.valueToTree(info.replicas().stream().map(Node::id).toList()));
        long lso0 = listOffset(r, topic, p, -2, 0).get("offset").asLong(), hw = listOffset(r, topic, p, -1, 0).get("offset").asLong(),
             lso = listOffset(r, topic, p, -1, 1).get("offset").asLong();
        o.put("logStartOffset", lso0).put("highWatermark", hw).put("lastStableOffset", lso);
        ArrayNode bs = o.putArray("batches");
        TreeSet<String> aborted = new TreeSet<>();
        for (long at = lso0; at < hw;) {
            FetchResponseData.PartitionData d = fetch(r, topic, p, at, 0);
            ArrayNode got = batches(Json.bytes(((MemoryRecords) d.records()).buffer()));
            long next = at;
            for (JsonNode b : got) {
                if (b.get("lastOffset").asLong() >= at) {
                    bs.add(b);
                    next = b.get("lastOffset").asLong() + 1;
                }
            }
            if (next == at) {
                if (d.highWatermark() < hw) {
                    Thread.sleep(100);
                    continue;
                }
                throw new IllegalStateException(topic + "-" + p + " nothing at " + at + " below the high watermark " + hw);
            }
            at = next;
        }
        for (long at = lso0; at < lso;) {
            FetchResponseData.PartitionData d = fetch(r, topic, p, at, 1);
            long next = at;
            for (MutableRecordBatch b : MemoryRecords.readableRecords(((MemoryRecords) d.records()).buffer()).batches())
                next = Math.max(next, b.lastOffset() + 1);
            if (d.abortedTransactions() != null)
                for (FetchResponseData.AbortedTransaction t : d.abortedTransactions())
                    aborted.add(String.format("%d@%d", t.producerId(), t.firstOffset()));
            if (next == at)
                throw new IllegalStateException(topic + "-" + p + " nothing committed at " + at + " below the last stable offset " + lso);
            at = next;
        }
        o.set("abortedTransactions", Json.MAPPER.valueToTree(aborted)); // producerId@firstOffset
        ArrayNode times = o.putArray("offsetsForTimes");
        TreeSet<Long> ask = new TreeSet<>();
        if (expected != null)
            expected.get("offsetsForTimes").forEach(t -> ask.add(t.get("ask").asLong()));
        else {
            TreeSet<Long> ts = new TreeSet<>();
            for (JsonNode b : bs)
                for (JsonNode e : b.get("records")) ts.add(e.get("timestamp").asLong());
            ask.add(-3L);
            if (!ts.isEmpty()) {
                ask.add(ts.first() - 1);
                ask.add(ts.last() + 1);
                int i = 0;
                for (long t : ts)
                    if (i++ % Math.max(1, ts.size() / 8) == 0) ask.add(t);
            }
        }
        for (long t : ask) {
            ObjectNode e = listOffset(r, topic, p, t, 0);
            e.put("ask", t);
            times.add(e);
        }
        ArrayNode ep = o.putArray("epochs");
        TreeSet<Integer> es = new TreeSet<>();
        for (JsonNode b : bs) es.add(b.get("leaderEpoch").asInt());
        if (expected != null) {
            es.clear();
            expected.get("epochs").forEach(e -> es.add(e.get("epoch").asInt()));
        }
        for (int e : es) {
            OffsetForLeaderEpochRequestData.OffsetForLeaderTopicCollection c =
                new OffsetForLeaderEpochRequestData.OffsetForLeaderTopicCollection();
            c.add(new OffsetForLeaderEpochRequestData.OffsetForLeaderTopic().setTopic(topic).setPartitions(
                List.of(new OffsetForLeaderEpochRequestData.OffsetForLeaderPartition().setPartition(p).setLeaderEpoch(e))));
            OffsetForLeaderEpochResponseData x =
                r.call(ApiKeys.OFFSET_FOR_LEADER_EPOCH, 4, new OffsetForLeaderEpochRequestData().setReplicaId(-1).setTopics(c));
            OffsetForLeaderEpochResponseData.EpochEndOffset y = x.topics().iterator().next().partitions().get(0);
            ep.add(Json.obj().put("epoch", e).put("leaderEpoch", y.leaderEpoch()).put("endOffset", y.endOffset()));
        }
        return o;
    }
    static ObjectNode configs(ConfigResource res, Config c, ConfigEntry.ConfigSource source) {
        ObjectNode o = Json.obj();
        c.entries()
            .stream()
            .filter(e -> e.source() == source)
            .sorted(Comparator.comparing(ConfigEntry::name))
            .forEach(e -> o.put(e.name(), e.value()));
        return o;
    }
    static ObjectNode config(ConfigResource.Type t, String name, ConfigEntry.ConfigSource s) throws Exception {
        ConfigResource r = new ConfigResource(t, name);
        return configs(r, get(admin.describeConfigs(List.of(r)).all()).get(r), s);
    }

    static ObjectNode snapshot(String variant, long seed, JsonNode expected) throws Exception {
        ObjectNode o = Json.obj().put("variant", variant).put("seed", seed);
        DescribeClusterResult cl = admin.describeCluster();
        o.put("clusterId", get(cl.clusterId()));
        o.set("nodes", Json.MAPPER.valueToTree(get(cl.nodes()).stream().map(Node::id).sorted().toList()));
        ObjectNode f = o.putObject("features");
        new TreeMap<>(get(admin.describeFeatures().featureMetadata()).finalizedFeatures()).forEach((k, v) -> f.put(k, v.maxVersionLevel()));
        ObjectNode topics = o.putObject("topics");
        TreeSet<String> names = new TreeSet<>(get(admin.listTopics(new ListTopicsOptions().listInternal(true)).names()));
        Map<String, TopicDescription> ds = new TreeMap<>(get(admin.describeTopics(names).allTopicNames()));
        for (TopicDescription d : ds.values()) {
            ObjectNode t = topics.putObject(d.name())
                               .put("topicId", d.topicId().toString())
                               .put("internal", d.isInternal())
                               .put("partitionCount", d.partitions().size());
            t.set("configs", config(ConfigResource.Type.TOPIC, d.name(), ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG));
            ArrayNode ps = t.putArray("partitions");
            for (TopicPartitionInfo p : d.partitions()) {
                if (INTERNAL.contains(d.name())) {
                    ObjectNode x = Json.obj().put("partition", p.partition());
                    x.set("replicas", Json.MAPPER.valueToTree(p.replicas().stream().map(Node::id).toList()));
                    ps.add(x);
                    continue;
                }
                JsonNode e = expected == null ? null : expected.path("topics").path(d.name()).path("partitions").path(p.partition());
                ps.add(partition(d.name(), p, e == null || e.isMissingNode() ? null : e));
            }
        }
        // read_committed through the ordinary consumer
        ObjectNode com = o.putObject("committed");
        for (TopicDescription d : ds.values())
            if (d.name().contains("txn"))
                for (TopicPartitionInfo p : d.partitions()) {
                    TopicPartition tp = new TopicPartition(d.name(), p.partition());
                    Properties cp = new Properties();
                    cp.put("bootstrap.servers", bootstrap);
                    cp.put("isolation.level", "read_committed");
                    cp.put("enable.auto.commit", "false");
                    try (KafkaConsumer<byte[], byte[]> c =
                             new KafkaConsumer<>(cp, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
                        c.assign(List.of(tp));
                        c.seekToBeginning(List.of(tp));
                        long end = c.endOffsets(List.of(tp)).get(tp);
                        ArrayNode a = com.putArray(tp.toString());
                        for (long until = System.currentTimeMillis() + 15000; c.position(tp) < end && System.currentTimeMillis() < until;)
                            for (ConsumerRecord<byte[], byte[]> r : c.poll(Duration.ofMillis(300)))
                                a.add(Json.obj().put("offset", r.offset()).put("value", new String(r.value(), StandardCharsets.UTF_8)));
                    }
                }
        ObjectNode prod = o.putObject("producers");
        List<TopicPartition> tps = new ArrayList<>();
        for (String t : List.of("idempotent", "hammer"))
            if (ds.containsKey(t)) ds.get(t).partitions().forEach(p -> tps.add(new TopicPartition(t, p.partition())));
        if (!tps.isEmpty())
            get(admin.describeProducers(tps).all()).forEach((tp, st) -> {
                if (tp.topic().equals("idempotent")) {
                    ArrayNode a = prod.putArray(tp.toString());
                    st.activeProducers()
                        .stream()
                        .sorted(Comparator.comparing(ProducerState::producerId))
                        .forEach(s
                            -> a.add(Json.obj()
                                         .put("producerId", s.producerId())
                                         .put("producerEpoch", s.producerEpoch())
                                         .put("lastSequence", s.lastSequence())
                                         .put("lastTimestamp", s.lastTimestamp())));
                }
            });
        ObjectNode tx = o.putObject("transactions");
        Collection<TransactionListing> tl = get(admin.listTransactions().all());
        for (Map.Entry<String, TransactionDescription> e :
            new TreeMap<>(get(admin.describeTransactions(tl.stream().map(TransactionListing::transactionalId).toList()).all()))
                .entrySet()) {
            TransactionDescription d = e.getValue();
            ObjectNode t = tx.putObject(e.getKey())
                               .put("state", d.state().toString())
                               .put("producerId", d.producerId())
                               .put("producerEpoch", d.producerEpoch())
                               .put("timeoutMs", d.transactionTimeoutMs());
            t.set("partitions", Json.MAPPER.valueToTree(d.topicPartitions().stream().map(TopicPartition::toString).sorted().toList()));
        }
        ObjectNode groups = o.putObject("groups");
        for (GroupListing g : get(admin.listGroups().all()).stream().sorted(Comparator.comparing(GroupListing::groupId)).toList()) {
            ObjectNode x = groups.putObject(g.groupId())
                               .put("type", g.type().map(Object::toString).orElse("?"))
                               .put("protocol", g.protocol())
                               .put("state", g.groupState().map(Object::toString).orElse("?"));
            ObjectNode offs = x.putObject("offsets");
            if (g.type().orElse(null) == GroupType.SHARE)
                new TreeMap<>(get(admin.listShareGroupOffsets(Map.of(g.groupId(), new ListShareGroupOffsetsSpec()))
                                      .partitionsToOffsetInfo(g.groupId()))
                                  .entrySet()
                                  .stream()
                                  .filter(e -> e.getValue() != null)
                                  .collect(Collectors.toMap(e -> e.getKey().toString(), Map.Entry::getValue)))
                    .forEach((k, v) -> offs.set(k, Json.obj().put("startOffset", v.startOffset())));
            else
                new TreeMap<>(get(admin.listConsumerGroupOffsets(g.groupId(), new ListConsumerGroupOffsetsOptions().requireStable(false))
                                      .partitionsToOffsetAndMetadata())
                                  .entrySet()
                                  .stream()
                                  .collect(Collectors.toMap(e -> e.getKey().toString(), Map.Entry::getValue)))
                    .forEach((k, v)
                                 -> offs.set(k,
                                     Json.obj()
                                         .put("offset", v.offset())
                                         .put("leaderEpoch", v.leaderEpoch().orElse(-1))
                                         .put("metadata", v.metadata())));
        }
        ObjectNode cfg = o.putObject("dynamicConfigs");
        cfg.set("broker-default", config(ConfigResource.Type.BROKER, "", ConfigEntry.ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG));
        for (Node n : get(cl.nodes()))
            cfg.set("broker-" + n.id(),
                config(ConfigResource.Type.BROKER, String.valueOf(n.id()), ConfigEntry.ConfigSource.DYNAMIC_BROKER_CONFIG));
        for (ConfigResource r : get(admin
                                        .listConfigResources(Set.of(ConfigResource.Type.GROUP, ConfigResource.Type.CLIENT_METRICS),
                                            new ListConfigResourcesOptions())
                                        .all())
                                    .stream()
                                    .sorted(Comparator.comparing(ConfigResource::toString))
                                    .toList())
            if (r.type() == ConfigResource.Type.CLIENT_METRICS)
                cfg.set("client-metrics-" + r.name(), config(r.type(), r.name(), ConfigEntry.ConfigSource.DYNAMIC_CLIENT_METRICS_CONFIG));
            else
                cfg.set("group-" + r.name(), config(r.type(), r.name(), ConfigEntry.ConfigSource.DYNAMIC_GROUP_CONFIG));
        ObjectNode q = o.putObject("quotas");
        Map<String, ObjectNode> qs = new TreeMap<>();
        get(admin.describeClientQuotas(ClientQuotaFilter.all()).entities()).forEach((e, v) -> {
            ObjectNode x = Json.obj();
            new TreeMap<>(v).forEach(x::put);
            qs.put(new TreeMap<>(e.entries()).toString(), x);
        });
        qs.forEach(q::set);
        ObjectNode scram = o.putObject("scram");
        new TreeMap<>(get(admin.describeUserScramCredentials().all())).forEach((u, d) -> {
            ObjectNode x = scram.putObject(u);
            d.credentialInfos()
                .stream()
                .sorted(Comparator.comparing(i -> i.mechanism().mechanismName()))
                .forEach(i -> x.put(i.mechanism().mechanismName(), i.iterations()));
        });
        if (variant.equals("secured"))
            o.set("acls",
                Json.MAPPER.valueToTree(
                    get(admin.describeAcls(AclBindingFilter.ANY).values()).stream().map(AclBinding::toString).sorted().toList()));
        return o;
    }

    // ---- comparing -----------------------------------------------------------------------------------------------
    static int passed, failed, skipped;
    static void check(String what, boolean ok, Object detail) {
        if (ok)
            passed++;
        else {
            failed++;
            System.out.println("FAIL " + what + ": " + detail);
        }
    }
    static void same(String what, JsonNode want, JsonNode got) {
        check(what, Objects.equals(want, got), "wanted " + cut(want) + " found " + cut(got));
    }
    static String cut(Object o) {
        String s = String.valueOf(o);
        return s.length() > 300 ? s.substring(0, 300) + "..." : s;
    }
    static void sameFields(String what, JsonNode want, JsonNode got) { // every field that the manifest has, and no other
        TreeSet<String> names = new TreeSet<>();
        want.fieldNames().forEachRemaining(names::add);
        if (got != null) got.fieldNames().forEachRemaining(names::add);
        if (names.isEmpty()) {
            passed++;
            return;
        }
        for (String n : names) same(what + " " + n, want.get(n), got == null ? null : got.get(n));
    }
    static List<ObjectNode> records(JsonNode part) {
        List<ObjectNode> out = new ArrayList<>();
        long start = part.get("logStartOffset").asLong();
        for (JsonNode b : part.get("batches"))
            for (JsonNode r : b.get("records"))
                if (r.get("offset").asLong() >= start) {
                    ObjectNode x = ((ObjectNode) r).deepCopy();
                    x.set("leaderEpoch", b.get("leaderEpoch"));
                    x.set("timestampType", b.get("timestampType"));
                    x.set("control", b.get("control"));
                    out.add(x);
                }
        return out;
    }
    static void comparePartition(String tp, boolean compacted, JsonNode want, JsonNode got) {
        same(tp + " replicas", want.get("replicas"), got.get("replicas"));
        same(tp + " log start offset", want.get("logStartOffset"), got.get("logStartOffset"));
        long hw = want.get("highWatermark").asLong(), ghw = got.get("highWatermark").asLong(), lso = want.get("lastStableOffset").asLong(),
             glso = got.get("lastStableOffset").asLong();
        boolean extraIsMarkers = true;
        for (ObjectNode r : records(got))
            if (r.get("offset").asLong() >= hw && r.get("control") instanceof NullNode | r.get("control") == null) extraIsMarkers = false;
        check(tp + " high watermark", ghw == hw || (ghw > hw && lso < hw && extraIsMarkers), "wanted " + hw + " found " + ghw);
        check(tp + " last stable offset", glso == lso || (lso < hw && glso == ghw && ghw > hw),
            "wanted " + lso + " found " + glso); // an open transaction may have been aborted since
        List<ObjectNode> w = records(want), g = records(got).stream().filter(r -> r.get("offset").asLong() < hw).toList();
        if (!compacted) {
            String diff = null;
            for (int i = 0; i < Math.max(w.size(), g.size()) && diff == null; i++)
                if (i >= w.size() || i >= g.size() || !w.get(i).equals(g.get(i)))
                    diff = "wanted " + cut(i < w.size() ? w.get(i) : "nothing") + " found " + cut(i < g.size() ? g.get(i) : "nothing");
            check(tp + " records", diff == null, w.size() + " wanted, " + g.size() + " found, first difference: " + diff);
        } else {
            Map<Long, ObjectNode> by = new HashMap<>();
            for (ObjectNode r : w) by.put(r.get("offset").asLong(), r);
            boolean subset = g.stream().allMatch(r -> r.equals(by.get(r.get("offset").asLong())));
            check(tp + " records are among those of the manifest", subset, g.size() + " found");
            Map<String, ObjectNode> lw = new TreeMap<>(), lg = new TreeMap<>();
            for (ObjectNode r : w) lw.put(r.get("key").asText(), r);
            for (ObjectNode r : g) lg.put(r.get("key").asText(), r);
            lw.values().removeIf(r -> r.get("value").isNull());
            lg.values().removeIf(r -> r.get("value").isNull());
            check(tp + " latest record of every key", lw.equals(lg), lw.keySet() + " / " + lg.keySet());
        }
        if (want.get("lastStableOffset").asLong() == hw || ghw == hw)
            same(tp + " aborted transactions", want.get("abortedTransactions"), got.get("abortedTransactions"));
        if (!compacted) {
            same(tp + " offsets for times", want.get("offsetsForTimes"), got.get("offsetsForTimes"));
            for (int i = 0; i < want.get("epochs").size(); i++) {
                JsonNode e = want.get("epochs").get(i), h = got.get("epochs").get(i);
                if (e.get("endOffset").asLong() == hw)
                    check(tp + " end of epoch " + e.get("epoch"), h != null && h.get("endOffset").asLong() >= hw, h);
                else
                    same(tp + " end of epoch " + e.get("epoch"), e, h);
            }
        }
    }
    static void verify(JsonNode m, boolean write) throws Exception {
        JsonNode s = Json.MAPPER.readTree(Json.line(
            snapshot(m.get("variant").asText(), m.get("seed").asLong(), m))); // parsed again, so that equal numbers are equal nodes
        same("cluster id", m.get("clusterId"), s.get("clusterId"));
        same("nodes", m.get("nodes"), s.get("nodes"));
        sameFields("feature", m.get("features"), s.get("features"));
        TreeSet<String> names = new TreeSet<>();
        m.get("topics").fieldNames().forEachRemaining(names::add);
        s.get("topics").fieldNames().forEachRemaining(names::add);
        for (String t : names) {
            JsonNode w = m.get("topics").get(t), g = s.get("topics").get(t);
            if (w == null || g == null) {
                check("topic " + t, false, w == null ? "is there and should not be" : "is not there");
                continue;
            }
            same("topic " + t + " id", w.get("topicId"), g.get("topicId"));
            same("topic " + t + " internal", w.get("internal"), g.get("internal"));
            same("topic " + t + " partition count", w.get("partitionCount"), g.get("partitionCount"));
            sameFields("topic " + t + " config", w.get("configs"), g.get("configs"));
            for (int p = 0; p < Math.min(w.get("partitions").size(), g.get("partitions").size()); p++) {
                JsonNode a = w.get("partitions").get(p), b = g.get("partitions").get(p);
                if (a.has("batches"))
                    comparePartition(t + "-" + p, w.get("configs").path("cleanup.policy").asText().contains("compact"), a, b);
                else
                    same(t + "-" + p + " replicas", a.get("replicas"), b.get("replicas"));
            }
        }
        m.get("committed").fields().forEachRemaining(e -> {
            ArrayNode got = Json.arr();
            TreeSet<Long> in = new TreeSet<>();
            e.getValue().forEach(r -> in.add(r.get("offset").asLong()));
            long last = in.isEmpty() ? -1 : in.last();
            for (JsonNode r : s.get("committed").path(e.getKey()))
                if (r.get("offset").asLong() <= last) got.add(r);
            same("read_committed " + e.getKey(), e.getValue(), got);
            boolean open = false;
            for (JsonNode r : s.get("committed").path(e.getKey())) open |= r.get("value").asText().startsWith("open-");
            check("read_committed " + e.getKey() + " hides the open transaction", !open, "shown");
        });
        sameFields("producers of", m.get("producers"), s.get("producers"));
        for (Iterator<Map.Entry<String, JsonNode>> i = m.get("transactions").fields(); i.hasNext();) {
            Map.Entry<String, JsonNode> e = i.next();
            JsonNode g = s.get("transactions").get(e.getKey());
            if (g == null) {
                check("transaction " + e.getKey(), false, "is not there");
                continue;
            }
            String ws = e.getValue().get("state").asText(), gs = g.get("state").asText();
            check("transaction " + e.getKey() + " state", ws.equals(gs) || (ws.equals("Ongoing") && gs.contains("Abort")),
                "wanted " + ws + " found " + gs);
            same("transaction " + e.getKey() + " producer id", e.getValue().get("producerId"), g.get("producerId"));
            if (ws.equals(gs)) {
                same("transaction " + e.getKey() + " epoch", e.getValue().get("producerEpoch"), g.get("producerEpoch"));
                same("transaction " + e.getKey() + " timeout", e.getValue().get("timeoutMs"), g.get("timeoutMs"));
                same("transaction " + e.getKey() + " partitions", e.getValue().get("partitions"), g.get("partitions"));
            }
        }
        TreeSet<String> gn = new TreeSet<>();
        m.get("groups").fieldNames().forEachRemaining(gn::add);
        s.get("groups").fieldNames().forEachRemaining(gn::add);
        for (String g : gn) {
            JsonNode w = m.get("groups").get(g), x = s.get("groups").get(g);
            if (w == null || x == null) {
                check("group " + g, false, w == null ? "is there and should not be" : "is not there");
                continue;
            }
            same("group " + g + " type", w.get("type"), x.get("type"));
            same("group " + g + " protocol", w.get("protocol"), x.get("protocol"));
            sameFields("group " + g + " offset", w.get("offsets"), x.get("offsets"));
        }
        TreeSet<String> cn = new TreeSet<>();
        m.get("dynamicConfigs").fieldNames().forEachRemaining(cn::add);
        for (String c : cn) sameFields("dynamic config of " + c, m.get("dynamicConfigs").get(c), s.get("dynamicConfigs").get(c));
        sameFields("quota", m.get("quotas"), s.get("quotas"));
        sameFields("scram user", m.get("scram"), s.get("scram"));
        if (m.has("acls")) {
            same("acls", m.get("acls"), s.get("acls"));
            login("alice", "alice-secret", "SCRAM-SHA-256", true);
            login("alice", "alice-secret", "SCRAM-SHA-512", true);
            login("bob", "bob-secret", "SCRAM-SHA-512", true);
            login("bob", "wrong", "SCRAM-SHA-512", false);
            login("removed", "x", "SCRAM-SHA-256", false);
        }
        if (write) write(m);
    }
    /** SCRAM users log in on the SASL_PLAINTEXT listener, which is 20 ports above the first one. */
    static void login(String user, String password, String mechanism, boolean good) {
        String first = bootstrap.split(",")[0];
        int c = first.lastIndexOf(':');
        String at = first.substring(0, c + 1) + (Integer.parseInt(first.substring(c + 1)) + 20);
        Properties p = new Properties();
        p.put("bootstrap.servers", at);
        p.put("security.protocol", "SASL_PLAINTEXT");
        p.put("sasl.mechanism", mechanism);
        p.put("default.api.timeout.ms", "8000");
        p.put("request.timeout.ms", "6000");
        p.put("sasl.jaas.config",
            "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"" + user + "\" password=\"" + password + "\";");
        String what = "login " + user + " " + mechanism + (good ? "" : " is refused");
        try (Admin a = Admin.create(p)) {
            TreeSet<String> seen = new TreeSet<>(a.listTopics().names().get(10, TimeUnit.SECONDS));
            check(what, good, "let in");
            if (good && user.equals("alice"))
                check("alice sees only codec-* topics", seen.stream().allMatch(t -> t.startsWith("codec-")) && seen.contains("codec-none"),
                    seen);
            if (good && user.equals("bob"))
                check("bob sees codec-none and empty", seen.contains("codec-none") && seen.contains("empty"), seen);
        } catch (java.util.concurrent.ExecutionException e) {
            check(what, !good && e.getCause() instanceof org.apache.kafka.common.errors.SaslAuthenticationException, e.getCause());
        } catch (Exception e) {
            check(what, false, e);
        }
    }
    static void write(JsonNode m) throws Exception {
        Map<String, TopicDescription> ds = new TreeMap<>(
            get(admin
                    .describeTopics(StreamSupport.stream(((Iterable<String>) () -> m.get("topics").fieldNames()).spliterator(), false)
                                        .filter(t -> !INTERNAL.contains(t))
                                        .toList())
                    .allTopicNames()));
        // the last batch of the idempotent producer, sent again, is recognised; the one after it is appended; one too far on is refused
        if (ds.containsKey("idempotent")) {
            TopicPartitionInfo info = ds.get("idempotent").partitions().get(0);
            Raw r = raw(info.leader().host() + ":" + info.leader().port());
            JsonNode last = null;
            for (JsonNode b : m.get("topics").get("idempotent").get("partitions").get(0).get("batches")) last = b;
            byte[] again = raws(r, "idempotent", 0, last.get("baseOffset").asLong());
            long hw = m.get("topics").get("idempotent").get("partitions").get(0).get("highWatermark").asLong();
            ProduceResponseData.PartitionProduceResponse x = produce(r, "idempotent", 0, again);
            check("the last idempotent batch sent again", x.errorCode() == 0 && x.baseOffset() == last.get("baseOffset").asLong(),
                Errors.forCode(x.errorCode()) + " at " + x.baseOffset());
            check("a repeated batch is not appended", listOffset(r, "idempotent", 0, -1, 0).get("offset").asLong() == hw,
                listOffset(r, "idempotent", 0, -1, 0));
            int next = last.get("baseSequence").asInt() + last.get("records").size();
            x = produce(r, "idempotent", 0, idem(last, next + 5));
            check("a sequence with a gap", x.errorCode() == Errors.OUT_OF_ORDER_SEQUENCE_NUMBER.code(), Errors.forCode(x.errorCode()));
            x = produce(r, "idempotent", 0, idem(last, next));
            check("the next sequence", x.errorCode() == 0 && x.baseOffset() == hw, Errors.forCode(x.errorCode()) + " at " + x.baseOffset());
        }
        Properties p = new Properties();
        p.put("bootstrap.servers", bootstrap);
        p.put("acks", "all");
        p.put("delivery.timeout.ms", "20000");
        p.put("request.timeout.ms", "10000");
        try (KafkaProducer<byte[], byte[]> k = new KafkaProducer<>(p, new ByteArraySerializer(), new ByteArraySerializer())) {
            for (TopicDescription d : ds.values())
                for (TopicPartitionInfo i : d.partitions()) {
                    long hw = m.get("topics").get(d.name()).get("partitions").get(i.partition()).get("highWatermark").asLong();
                    try {
                        RecordMetadata md =
                            k.send(new ProducerRecord<>(d.name(), i.partition(), "new".getBytes(), "after the restart".getBytes()))
                                .get(25, TimeUnit.SECONDS);
                        check("append to " + d.name() + "-" + i.partition(), md.offset() >= hw, "at " + md.offset() + " below " + hw);
                    } catch (Exception e) {
                        check("append to " + d.name() + "-" + i.partition(), false, e);
                    }
                }
        }
        if (m.get("transactions").has("tx-open")) {
            p.put("transactional.id", "tx-open");
            p.put("transaction.timeout.ms", "60000");
            p.put("max.block.ms", "20000");
            try (KafkaProducer<byte[], byte[]> k = new KafkaProducer<>(p, new ByteArraySerializer(), new ByteArraySerializer())) {
                k.initTransactions();
                k.beginTransaction();
                k.send(new ProducerRecord<>("txn-a", 0, "resumed".getBytes(), "resumed".getBytes()));
                k.commitTransaction();
                check("resume tx-open and commit", true, "");
            } catch (Exception e) {
                check("resume tx-open and commit", false, e);
            }
            TopicPartitionInfo info = ds.get("txn-a").partitions().get(0);
            Raw r = raw(info.leader().host() + ":" + info.leader().port());
            long hw = -1, lso = -2;
            for (int i = 0; i < 50 && hw != lso; i++) {
                hw = listOffset(r, "txn-a", 0, -1, 0).get("offset").asLong();
                lso = listOffset(r, "txn-a", 0, -1, 1).get("offset").asLong();
                Thread.sleep(100);
            }
            check("after it, nothing is open in txn-a-0", hw == lso, lso + " of " + hw);
        }
        Properties cp = new Properties();
        cp.put("bootstrap.servers", bootstrap);
        cp.put("group.id", "classic-group");
        cp.put("enable.auto.commit", "false");
        cp.put("auto.offset.reset", "earliest");
        try (KafkaConsumer<byte[], byte[]> c = new KafkaConsumer<>(cp, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            c.subscribe(List.of("codec-none"));
            Map<String, Long> first = new TreeMap<>();
            for (long until = System.currentTimeMillis() + 20000; first.size() < 3 && System.currentTimeMillis() < until;)
                for (ConsumerRecord<byte[], byte[]> r : c.poll(Duration.ofMillis(300)))
                    first.putIfAbsent(r.topic() + "-" + r.partition(), r.offset());
            JsonNode want = m.get("groups").get("classic-group").get("offsets");
            first.forEach((tp, o) -> {
                if (want.has(tp))
                    check("classic-group goes on in " + tp, want.get(tp).get("offset").asLong() == o,
                        "wanted " + want.get(tp).get("offset") + " found " + o);
            });
            check("classic-group is given records", !first.isEmpty(), "none");
        } catch (Exception e) {
            check("classic-group goes on", false, e);
        }
    }
    static byte[] raws(Raw r, String topic, int p, long offset) throws Exception {
        byte[] b = Json.bytes(((MemoryRecords) fetch(r, topic, p, offset, 0).records()).buffer());
        ByteBuffer.wrap(b).putLong(0, 0L).putInt(12, -1);
        return b;
    } // as a producer sends it: base offset 0, no leader epoch
    static byte[] idem(JsonNode like, int sequence) {
        return Json.bytes(MemoryRecords
                              .withIdempotentRecords((byte) 2, 0L, org.apache.kafka.common.compress.Compression.NONE,
                                  like.get("producerId").asLong(), (short) like.get("producerEpoch").asInt(), sequence, -1,
                                  new SimpleRecord(like.get("maxTimestamp").asLong(), "n".getBytes(), "next".getBytes()))
                              .buffer());
    }
    static ProduceResponseData.PartitionProduceResponse produce(Raw r, String topic, int p, byte[] b) throws Exception {
        ProduceRequestData.TopicProduceDataCollection c = new ProduceRequestData.TopicProduceDataCollection();
        c.add(new ProduceRequestData.TopicProduceData().setName(topic).setPartitionData(List.of(
            new ProduceRequestData.PartitionProduceData().setIndex(p).setRecords(MemoryRecords.readableRecords(ByteBuffer.wrap(b))))));
        ProduceResponseData x =
            r.call(ApiKeys.PRODUCE, 11, new ProduceRequestData().setAcks((short) -1).setTimeoutMs(8000).setTopicData(c));
        return x.responses().iterator().next().partitionResponses().get(0);
    }

    public static void main(String[] a) {
        try {
            bootstrap = a[0];
            admin = Admin.create(Map.of("bootstrap.servers", bootstrap, "default.api.timeout.ms", "20000", "request.timeout.ms", "10000"));
            verify(
                Json.MAPPER.readTree(new GZIPInputStream(Files.newInputStream(Paths.get(a[1])))), a.length > 2 && a[2].equals("--write"));
        } catch (Throwable e) {
            e.printStackTrace(System.out);
            check("everything can be read", false, e);
        }
        System.out.println(passed + " passed, " + failed + " failed, " + skipped + " skipped");
        System.out.flush();
        Runtime.getRuntime().halt(failed == 0 ? 0 : 1);
    }
}
