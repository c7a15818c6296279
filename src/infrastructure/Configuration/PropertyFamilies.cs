using KafkaCompatBroker.Metadata.Configs;

namespace KafkaCompatBroker.Configuration;

/// <summary>The prefixes that take any name: those of Kafka's plug-ins, and OpenTelemetry's.</summary>
internal static class PropertyFamilies
{
    // Any name may hold a secret, unless it is known to be harmless.
    private static readonly (string Prefix, string[] Harmless)[] Families =
    [
        ("rsm.config.",
        [
            "dir", "chunk.size", "key.prefix", "key.prefix.mask", "compression.enabled", "encryption.enabled", "storage.backend.class",
            "storage.root", "storage.s3.bucket.name", "storage.s3.region", "storage.s3.endpoint.url", "storage.s3.storage.class",
            "storage.s3.path.style.access.enabled", "storage.s3.multipart.upload.part.size", "storage.s3.api.call.timeout",
            "storage.s3.api.call.attempt.timeout", "storage.aws.credentials.file", "storage.aws.credentials.provider.class",
            "storage.aws.checksum.check.enabled", "storage.aws.certificate.check.enabled", "storage.azure.account.name",
            "storage.azure.container.name", "storage.azure.endpoint.url", "storage.azure.upload.block.size", "storage.azure.identity",
            "storage.azure.client.id",
        ]),
        ("rlmm.config.",
        [
            "remote.log.metadata.topic.num.partitions", "remote.log.metadata.topic.replication.factor",
            "remote.log.metadata.topic.min.isr", "remote.log.metadata.topic.retention.ms",
        ]),
        ("otel.",
        [
            "sdk.disabled", "service.name", "resource.attributes", "metric.export.interval", "metrics.exporter", "logs.exporter",
            "traces.exporter", "traces.sampler", "traces.sampler.arg",
            .. from signal in (string[])["", "metrics.", "logs.", "traces."]
               from setting in (string[])["endpoint", "protocol"]
               select $"exporter.otlp.{signal}{setting}",
        ]),
    ];

    /// <summary>Null if the name is in no family.</summary>
    public static ConfigType? TypeOf(string name)
    {
        if (ConfigProviders.Owns(name))
        {
            return name.Split('.')[3..] is ["class"] or ["param", "allowed", "paths"] or ["param", "allowlist", "pattern"]
                ? ConfigType.String : ConfigType.Password;
        }

        var (prefix, harmless) = Array.Find(Families, family => name.StartsWith(family.Prefix, StringComparison.Ordinal));
        if (prefix is null) return null;
        return harmless.Contains(name[prefix.Length..]) ? ConfigType.String : ConfigType.Password;
    }
}
