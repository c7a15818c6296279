using KafkaCompatBroker.Client;
using KafkaCompatBroker.Formatting;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.CommandLine;
using KafkaCompatBroker.Tools.Formatting;

namespace KafkaCompatBroker.Tools.Cluster;

/// <summary>kafka-features.sh: shows and changes the features of a cluster.</summary>
internal static class FeaturesTool
{
    private const sbyte Upgrade = 1;
    private const sbyte SafeDowngrade = 2;
    private const sbyte UnsafeDowngrade = 3;

    private static readonly Option Feature = new("feature", "A feature and its level, as name=level; may be repeated.") { Letter = 'f' };
    private static readonly Option Release = new("release-version", "The release whose levels are meant, such as 4.4.") { Letter = 'r' };
    private static readonly Option Metadata = new("metadata", "The former way to name a metadata.version.") { Letter = 'm' };
    private static readonly Option DryRun = new("dry-run", null, "Checks only.") { Letter = 'd' };
    private static readonly Option Unsafe = new("unsafe", null, "Even if metadata is lost.") { Letter = 'u' };

    public static readonly SubcommandTable Commands = new(
        "kafka-features", [ClusterOptions.Server, ClusterOptions.Controller, ClusterOptions.Config],
        new Subcommand(
            "describe", "Describes the features that are active.", [new("node-id", "The node to ask.") { Letter = 'n' }], Describe),
        new Subcommand("upgrade", "Upgrades features.", [Feature, Release, Metadata, DryRun], static (context, given) =>
            Change(context, given, "upgrade", Upgrade)),
        new Subcommand("downgrade", "Downgrades features.", [Feature, Release, Metadata, DryRun, Unsafe], static (context, given) =>
            Change(context, given, "downgrade", given.Has("unsafe") ? UnsafeDowngrade : SafeDowngrade)),
        new Subcommand("disable", "Disables features: the same as level 0.", [Feature, DryRun, Unsafe], static (context, given) =>
            Change(context, given, "disable", given.Has("unsafe") ? UnsafeDowngrade : SafeDowngrade)),
        new Subcommand("version-mapping", "Shows the features of a release.", [Release], static (context, given) =>
        {
            FeatureCommands.PrintMapping(given.Value("release-version"), context.Out);
            return 0;
        }),
        new Subcommand("feature-dependencies", "Shows what a level of a feature needs.", [Feature with { IsRequired = true }],
            static (context, given) =>
            {
                FeatureCommands.PrintDependencies(given.Values("feature"), context.Out);
                return 0;
            }));

    public static int Run(ToolContext context, string[] arguments) => Commands.Run(context, arguments);

    private static int Describe(ToolContext context, GivenOptions given)
    {
        if (given.Int("node-id") is < 0 and var id) throw new ToolFailure($"Invalid node id {id}: must be non-negative.");
        using ClusterClient client = ClusterOptions.Connect(context, given, change: null);
        ApiVersionsResponse served = client.Retry(
            "describeFeatures", () => (given.Int("node-id") is { } node ? client.Broker(node) : client.Any()).FetchFeatures());
        string epoch = served.FinalizedFeaturesEpoch < 0 ? "-" : $"{served.FinalizedFeaturesEpoch}";
        foreach (ApiVersionsResponse.SupportedFeatureKey feature in served.SupportedFeatures
            .OrderBy(static feature => feature.Name, StringComparer.Ordinal))
        {
            short level = served.FinalizedFeatures.FirstOrDefault(finalized => finalized.Name == feature.Name)?.MaxVersionLevel ?? 0;
            context.Out.WriteLine(
                $"Feature: {feature.Name,-40}  SupportedMinVersion: {Level(feature.Name, feature.MinVersion),-15}  "
                + $"SupportedMaxVersion: {Level(feature.Name, feature.MaxVersion),-15}  "
                + $"FinalizedVersionLevel: {Level(feature.Name, level),-15}  Epoch: {epoch}");
        }

        return 0;
    }

    private static string Level(string feature, short level) =>
        feature == FeatureNames.MetadataVersion ? FeatureCatalog.NameOf(level) ?? $"UNKNOWN {level}" : $"{level}";

    private static int Change(ToolContext context, GivenOptions given, string action, sbyte type)
    {
        if (given.Has("metadata")) context.Out.WriteLine(" `metadata` flag is deprecated and may be removed in a future release.");
        SortedDictionary<string, short> levels = ReadLevels(given, action);
        if (levels.Count == 0) throw new ToolFailure($"You must specify at least one feature to {action}");
        string change = $"{action} {string.Join(", ", levels.Keys)}";
        using ClusterClient client = ClusterOptions.Connect(context, given, given.Has(DryRun.Name) ? null : change);
        if (type == Upgrade && given.Has("release-version")) KeepStaticQuorum(context, client, levels);
        bool isDry = given.Has("dry-run");
        UpdateFeaturesRequest request = new()
        {
            ValidateOnly = isDry,
            TimeoutMs = client.Settings.RequestTimeoutMs,
            FeatureUpdates = levels.ToArray(feature =>
                new UpdateFeaturesRequest.FeatureUpdateKey { Feature = feature.Key, MaxVersionLevel = feature.Value, UpgradeType = type }),
        };
        UpdateFeaturesResponse response = client.Call(
            "updateFeatures", request, static response => response.ErrorCode == ErrorCode.NotController ? (response.ErrorCode, null)
                : default);
        int failed = 0;
        foreach ((string feature, short level) in levels)
        {
            UpdateFeaturesResponse.UpdatableFeatureResult? own = response.Results.FirstOrDefault(result => result.Feature == feature);
            ErrorCode error = own?.ErrorCode ?? response.ErrorCode;
            string target = action == "disable" ? "" : $" to {level}";
            if (error == ErrorCode.None)
            {
                context.Out.WriteLine($"{feature} {(isDry ? "can be" : "was")} {action}d{target}.");
                continue;
            }

            failed++;
            string reason = new ServerErrorException(error, own is null ? response.ErrorMessage : own.ErrorMessage).Message;
            context.Out.WriteLine($"{(isDry ? "Can not" : "Could not")} {action} {feature}{target}. {reason}");
        }

        return failed == 0 ? 0 : throw new ToolFailure($"{failed} out of {levels.Count} operation(s) failed.");
    }

    private static void KeepStaticQuorum(ToolContext context, ClusterClient client, SortedDictionary<string, short> levels)
    {
        bool isDynamic = client.Retry("describeFeatures", () => client.Any().FetchFeatures()).FinalizedFeatures
            .Any(static feature => feature is { Name: FeatureNames.KRaftVersion, MaxVersionLevel: > 0 });
        if (isDynamic || !levels.Remove(FeatureNames.KRaftVersion, out short level)) return;
        context.Out.WriteLine(
            $"kraft.version stays at 0. To make the quorum dynamic, which cannot be undone, use upgrade --feature kraft.version={level}.");
    }

    private static SortedDictionary<string, short> ReadLevels(GivenOptions given, string action)
    {
        SortedDictionary<string, short> levels = new(StringComparer.Ordinal);
        if (given.Value("release-version") is { } release)
        {
            if (given.Has("feature") || given.Has("metadata"))
            {
                throw new ToolFailure("Can not specify `release-version` with other feature flags.");
            }

            short version = levels[FeatureNames.MetadataVersion] = ReleaseFeatures.Parse(release, allowUnstable: true);
            foreach (string feature in ReleaseFeatures.Known)
            {
                short level = ReleaseFeatures.DefaultLevel(feature, version);
                if (level > 0 || action != "upgrade") levels[feature] = level;
            }
        }

        if (given.Value("metadata") is { } name) levels[FeatureNames.MetadataVersion] = ReleaseFeatures.Parse(name, allowUnstable: true);

        foreach (string text in given.Values("feature"))
        {
            int equals = text.IndexOf('=', StringComparison.Ordinal);
            short level = 0;
            if (action == "disable" && equals >= 0) throw new ToolFailure($"disable takes the name of a feature without a level: {text}");
            if (action != "disable" && equals < 0)
            {
                throw new ToolFailure($"Can't parse feature=level string {text}: equals sign not found.");
            }

            if (equals >= 0 && !ReleaseFeatures.TryParseLevel(text[(equals + 1)..].Trim(), out level))
            {
                throw new ToolFailure($"Can't parse feature=level string {text}: unable to parse {text[(equals + 1)..]} as a short.");
            }

            if (!levels.TryAdd((equals < 0 ? text : text[..equals]).Trim(), level))
            {
                throw new ToolFailure($"Feature {text.Split('=')[0]} was specified more than once.");
            }
        }

        return levels;
    }
}
