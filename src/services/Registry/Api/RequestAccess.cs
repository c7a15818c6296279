using System.Text.Json.Nodes;
using KafkaCompatBroker.Metadata.Audit;
using KafkaCompatBroker.Metadata.Policies;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Registry.Commands;
using KafkaCompatBroker.Registry.State;
using KafkaCompatBroker.Schemas;

namespace KafkaCompatBroker.Registry.Api;

/// <summary>The subjects that a request needs a permission for, and its line in the audit log. Lists filter themselves.</summary>
internal sealed class RequestAccess(RegistryRequest request, AclOperation permission, SubjectRights rights)
{
    /// <summary>Null if the path names none.</summary>
    private string? Subject => request.Path switch
    {
        ["subjects" or "config" or "mode", var name, ..] => request.Qualified(name),
        ["compatibility", "subjects", var name, ..] => request.Qualified(name),
        ["config" or "mode"] => request.Qualified(""),
        _ => null,
    } is { Length: > 0 } subject and not SubjectName.Global ? subject : null;

    /// <summary>Refuses what needs no state to be refused, so that a stranger causes no work.</summary>
    public void Demand()
    {
        if (Subject is null && permission == AclOperation.Read && rights.AllowsAny(permission)) return;
        Demand(Subject ?? SubjectRights.Registry);
    }

    /// <summary>Refuses a request that reaches another subject by an id, an import, an alias or a reference.</summary>
    public void Demand(Catalog catalog)
    {
        if (request.Path is ["schemas", "ids", var id, ..])
        {
            StoredSchema found = catalog.SchemaOf(RegistryRequest.IdOf(id), request.Qualified(request.Text("subject") ?? ""));
            if (catalog.State.IdsOf(found.Context).VersionsOf(found.Id).Exists(version => request.MayRead(version.Subject))) return;
            throw new RegistryException(RegistryError.Forbidden, $"This needs Read on one of the subjects that have schema {found.Id}.");
        }

        // An import chooses ids, which all subjects share.
        bool beginsImport = request is { Method: "PUT", Path: ["mode", ..] }
            && Modes.Import.Equals(ReadOrDefault(static body => (string?)body["mode"]), StringComparison.OrdinalIgnoreCase);
        if (beginsImport) Demand(SubjectRights.Registry);
        if (request.Path is not ["subjects" or "compatibility", ..] || Subject is not { } named) return;
        string subject = catalog.Resolve(named);
        Demand(subject);
        if (request.Method != "POST") return;
        bool imports = permission == AclOperation.Write && ReadOrDefault(static body => (int?)body["id"]) > 0
            && catalog.ModeOf(subject) == Modes.Import;
        if (imports) Demand(SubjectRights.Registry);
        IEnumerable<SchemaReference> references = ReadOrDefault(SchemaContent.Read)?.Source.References ?? [];
        foreach (string referenced in catalog.SubjectsReachedBy(references, SubjectName.ContextOf(subject)))
        {
            if (request.MayRead(referenced) || rights.Allows(AclOperation.Write, referenced)) continue;
            throw new RegistryException(RegistryError.Forbidden, rights.Explain(AclOperation.Read, referenced));
        }
    }

    public AuditedAction Describe(string target, params (string Name, object? Value)[] details)
    {
        string action = (permission, request.Method, request.Path) switch
        {
            (AclOperation.Read, _, _) => "read-schema",
            (AclOperation.Write, "POST", _) => "register-schema",
            (AclOperation.Write, _, [_, _]) => "delete-subject",
            (AclOperation.Write, _, _) => "delete-schema",
            _ => $"alter-schema-{request.Path[0]}",
        };
        return new(action, $"subject:{Subject ?? "<default>"}", [("request", $"{request.Method} {target}"), .. details]);
    }

    private void Demand(string subject)
    {
        if (!rights.Allows(permission, subject)) throw new RegistryException(RegistryError.Forbidden, rights.Explain(permission, subject));
    }

    private T? ReadOrDefault<T>(Func<JsonObject, T> read)
    {
        try
        {
            return request.Read(read);
        }
        catch (RegistryException)
        {
            // The operation refuses a malformed body, after its own errors.
            return default;
        }
    }
}
