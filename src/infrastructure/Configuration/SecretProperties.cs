using KafkaCompatBroker.Metadata.Configs;

namespace KafkaCompatBroker.Configuration;

/// <summary>Which values of known properties must never leave a node.</summary>
public static class SecretProperties
{
    // These families take any name, so only the listed ones are known to be harmless.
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

    public static bool IsSecret(string name, string value) =>
        ConfigResolver.DefinitionOf(name).Type == ConfigType.Password || AddedProperties.Find(name)?.IsSensitive == true
        || name == JavaOptions.TrustStorePassword || HasSecretInUrl(value)
        || (ConfigProviders.Owns(name) && name.Split('.') is not
            ([_, _, _, "class"] or [_, _, _, "param", "allowed", "paths"] or [_, _, _, "param", "allowlist", "pattern"]))
        || Families.Any(
            family => name.StartsWith(family.Prefix, StringComparison.Ordinal) && !family.Harmless.Contains(name[family.Prefix.Length..]));

    // A query may hold a key or a signature.
    private static bool HasSecretInUrl(string value) =>
        value.Split("://").Skip(1).Any(static rest => rest.Split('/')[0].Contains('@') || rest.Contains('?'));
}
