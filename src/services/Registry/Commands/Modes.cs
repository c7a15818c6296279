using System.Text.Json.Nodes;
using KafkaCompatBroker.Registry.State;

namespace KafkaCompatBroker.Registry.Commands;

/// <summary>Reads and changes the mode of a subject, of a context, or, for a null subject, of the registry.</summary>
internal static class Modes
{
    public const string ReadWrite = "READWRITE";
    public const string ReadOnly = "READONLY";

    /// <summary>Read-only, whatever the modes of single subjects are.</summary>
    public const string ReadOnlyOverride = "READONLY_OVERRIDE";

    /// <summary>Clients give ids and versions, and compatibility is not checked.</summary>
    public const string Import = "IMPORT";

    public static Outcome Describe(Catalog catalog, string? subject, bool defaultsToGlobal) =>
        new(Json(subject is null || defaultsToGlobal ? catalog.ModeOf(subject) : catalog.OwnModeOf(subject) ?? throw new RegistryException(
            RegistryError.SubjectModeNotFound, $"Subject '{subject}' does not have subject-level mode configured")));

    public static Outcome Update(Catalog catalog, string? subject, string? sent, bool isForced)
    {
        if (sent?.ToUpperInvariant() is not ((ReadWrite or ReadOnly or ReadOnlyOverride or Import) and var mode))
        {
            throw new RegistryException(
                RegistryError.InvalidMode, $"Invalid mode. Valid values are {ReadWrite}, {ReadOnly}, {ReadOnlyOverride} and {Import}.");
        }

        if (mode == Import && !isForced && catalog.ModeOf(subject) != Import
            && catalog.State.AllVersions(includesDeleted: false).Any(schema => Covers(subject, schema)))
        {
            throw new RegistryException(
                RegistryError.OperationNotPermitted, "Cannot import since found existing subjects. Delete them, or set force=true.");
        }

        // The mode of a full registry can still be changed, because deleting may need that.
        RecordKey key = new(RecordKey.Mode, subject);
        JsonObject? stored = catalog.State.SettingsOf(key);
        if (stored is null && subject is not null) RegisterSchema.DemandCapacity(catalog.State);
        JsonObject value = stored ?? (subject is null ? [] : new() { ["subject"] = subject });
        value["mode"] = mode;
        return new(Json(mode), catalog.State.Put(key, value));
    }

    /// <summary>Responds with the mode that was set.</summary>
    public static Outcome Delete(Catalog catalog, string? subject) => new(
        Json(catalog.OwnModeOf(subject) ?? (subject is null
            ? ReadWrite : throw new RegistryException(RegistryError.SubjectNotFound, $"Subject '{subject}' not found."))),
        catalog.State.Tombstones(new(RecordKey.Mode, subject)));

    private static bool Covers(string? scope, StoredSchema schema) =>
        scope is null or SubjectName.Global || scope == schema.Subject || scope == SubjectName.Join(schema.Context, "");

    private static JsonObject Json(string mode) => new() { ["mode"] = mode };
}
