using System.Text.Json.Nodes;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Registry.State;

namespace KafkaCompatBroker.Registry.Commands;

/// <summary>Reads and changes the config of a subject, of a context, or, for a null subject, of the registry.</summary>
internal static class ConfigCommands
{
    public const string LevelProperty = "compatibilityLevel";
    public const string AliasProperty = "alias";
    public const string NormalizeProperty = "normalize";
    public const string GroupProperty = "compatibilityGroup";
    public const string PolicyProperty = "compatibilityPolicy";
    public const string ValidateFieldsProperty = "validateFields";

    // The name of the level in a PUT request and its response.
    private const string SentLevelProperty = "compatibility";

    public static Outcome Describe(Catalog catalog, string? subject, bool defaultsToGlobal)
    {
        JsonObject effective = catalog.ConfigOf(subject);
        if (subject is null || defaultsToGlobal) return new(Public(effective));
        JsonObject own = catalog.State.SettingsOf(new(RecordKey.Config, subject)) ?? throw new RegistryException(
            RegistryError.SubjectConfigNotFound, $"Subject '{subject}' does not have subject-level compatibility configured");
        own[LevelProperty] ??= effective[LevelProperty]!.DeepClone();
        return new(Public(own));
    }

    /// <summary>Sets the properties that the request has, and keeps the others.</summary>
    public static Outcome Update(Catalog catalog, string? subject, JsonObject sent)
    {
        RecordKey key = new(RecordKey.Config, subject);
        JsonObject config = catalog.State.SettingsOf(key) ?? (subject is null ? [] : new() { ["subject"] = subject });
        JsonObject response = [];
        foreach ((string name, JsonNode? value) in sent)
        {
            if (value is null) continue;
            response[name] = Checked(name, value);
            config[name == SentLevelProperty ? LevelProperty : name] = response[name]!.DeepClone();
        }

        catalog.DemandWritable(subject);
        if (response.Count == 0) return new(response);
        RegisterSchema.DemandCapacity(catalog.State);
        return new(response, catalog.State.Put(key, config));
    }

    /// <summary>Responds with the config that was in effect.</summary>
    public static Outcome Delete(Catalog catalog, string? subject)
    {
        RecordKey key = new(RecordKey.Config, subject);
        if (subject is not null && catalog.State.SettingsOf(key) is null)
        {
            throw new RegistryException(RegistryError.SubjectNotFound, $"Subject '{subject}' not found.");
        }

        catalog.DemandWritable(subject);
        return Describe(catalog, subject, defaultsToGlobal: false) with { Records = [.. catalog.State.Tombstones(key)] };
    }

    private static JsonNode Checked(string name, JsonNode value) => name switch
    {
        SentLevelProperty or LevelProperty => RegistryConfig.ParseLevel((string)value!) ?? throw InvalidLevel(),
        PolicyProperty => ((string)value!).ToUpperInvariant() is ("STRICT" or "LENIENT") and var policy
            ? policy : throw Invalid($"{name} must be STRICT or LENIENT."),
        NormalizeProperty or ValidateFieldsProperty => (bool)value,
        AliasProperty or GroupProperty => (string)value!,
        "defaultMetadata" or "overrideMetadata" or "defaultRuleSet" or "overrideRuleSet" => value.AsObject().DeepClone(),
        "validateRules" => (bool)value ? throw Invalid($"{name}=true is not supported.") : false,
        _ => throw Invalid($"The config property {name} is not supported."),
    };

    private static JsonObject Public(JsonObject config)
    {
        // These belong to the record, not to the config.
        foreach (string name in (string[])["subject", "offset", "ts"]) config.Remove(name);
        return config;
    }

    private static RegistryException InvalidLevel() => new(
        RegistryError.InvalidCompatibilityLevel,
            $"Invalid compatibility level. Valid values are {string.Join(", ", RegistryConfig.Levels)}.");

    private static RegistryException Invalid(string message) => new(RegistryError.InvalidConfig, message);
}
