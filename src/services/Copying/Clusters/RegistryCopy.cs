using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.RegistryClient;

namespace KafkaCompatBroker.Copying.Clusters;

/// <summary>Reads and imports the subjects of a schema registry that has no topic. A failure is a <see cref="CommandFailure"/>.</summary>
internal sealed class RegistryCopy(HttpRegistryTransport transport, string name) : ISchemaRegistry, IDisposable
{
    private const int NotFound = 404;

    private readonly Dictionary<(string Subject, int Version), (int Id, string Json)> _versions = [];
    private readonly Dictionary<string, Subject> _imported = [];

    public Subject[] ReadAll() => Parsing<Subject[]>(() =>
    {
        JsonNode names = Get("/subjects?deleted=true&subjectPrefix=%3A*%3A")
            ?? throw new CommandFailure($"{name} has no list of subjects.");
        Subject whole = new("", []) { Config = Get("/config")?.ToJsonString() };
        return [whole, .. names.AsArray().Select(static subject => (string)subject!).Order(StringComparer.Ordinal).Select(Read)];
    });

    public int Import(IReadOnlyList<Subject> subjects, bool isDryRun) => Parsing(() =>
    {
        Subject[] changed = [.. subjects.Where(subject => _imported.GetValueOrDefault(subject.Name) is not { } done
            || done.Config != subject.Config || !done.Versions.SequenceEqual(subject.Versions))];
        List<(string Subject, SubjectVersion Version)> missing = [.. changed.SelectMany(FindMissing)];
        if (isDryRun) return missing.Count;

        // The whole registry's config is taken only by a registry that is still empty.
        if (Array.Find(changed, static subject => subject.Name == "")?.Config is { } config
            && Get("/subjects?deleted=true") is JsonArray { Count: 0 })
        {
            PutConfig("/config", config);
        }

        foreach (string subject in missing.Select(static each => each.Subject).Distinct())
        {
            Send("PUT", $"/mode/{Escaped(subject)}?force=true", """{"mode":"IMPORT"}""");
        }

        Register([.. missing.OrderBy(static each => each.Version.Id)]);
        foreach (Subject subject in changed.Where(static subject => subject.Name != "")) Finish(subject);
        foreach (Subject subject in changed) _imported[subject.Name] = subject;
        return missing.Count;
    });

    public void Dispose() => transport.Dispose();

    private static string Escaped(string subject) => Uri.EscapeDataString(subject);

    private Subject Read(string subject)
    {
        int[] live = Versions(subject, withDeleted: false);
        return new(subject, Versions(subject, withDeleted: true).ToArray(ReadVersion))
        {
            Config = Get($"/config/{Escaped(subject)}")?.ToJsonString(),
        };

        SubjectVersion ReadVersion(int number)
        {
            if (!_versions.TryGetValue((subject, number), out (int Id, string Json) known))
            {
                JsonNode version = Get($"/subjects/{Escaped(subject)}/versions/{number}?deleted=true")
                    ?? throw new CommandFailure($"{name} has deleted version {number} of {subject} while it was being read.");
                _versions[(subject, number)] = known = ((int)version["id"]!, version.ToJsonString());
            }

            return new(number, known.Id, !live.Contains(number), known.Json);
        }
    }

    private IEnumerable<(string, SubjectVersion)> FindMissing(Subject subject)
    {
        if (subject.Name == "") yield break;
        IReadOnlyList<SubjectVersion> ours = Read(subject.Name).Versions;
        foreach (SubjectVersion version in subject.Versions)
        {
            SubjectVersion? own = ours.FirstOrDefault(each => each.Version == version.Version);
            if (own is null) yield return (subject.Name, version);
            else if (own.Id != version.Id) throw Conflict(subject.Name, version, own.Id);
        }
    }

    private CommandFailure Conflict(string subject, SubjectVersion version, int id) =>
        new($"{name} has the id {id} for version {version.Version} of {subject}, and the source has {version.Id}.");

    /// <summary>A schema is refused until those that it references are there, so refused ones are tried again after the others.</summary>
    private void Register(List<(string Subject, SubjectVersion Version)> missing)
    {
        while (missing.Count > 0)
        {
            CommandFailure? refusal = null;
            int registered = missing.RemoveAll(each =>
            {
                JsonObject body = JsonNode.Parse(each.Version.Json)!.AsObject();
                foreach (string computed in (string[])["subject", "guid", "ts", "deleted"]) body.Remove(computed);
                try
                {
                    int id = (int)Send("POST", $"/subjects/{Escaped(each.Subject)}/versions", body.ToJsonString())!["id"]!;
                    return id == each.Version.Id ? true : throw Conflict(each.Subject, each.Version, id);
                }
                catch (CommandFailure failure)
                {
                    refusal ??= failure;
                    return false;
                }
            });
            if (registered == 0) throw refusal!;
        }
    }

    /// <summary>It also ends the mode IMPORT that a killed run has left.</summary>
    private void Finish(Subject subject)
    {
        string path = Escaped(subject.Name);
        if ((string?)Get($"/mode/{path}")?["mode"] == "IMPORT") Send("DELETE", $"/mode/{path}");
        if (subject.Config is { } config && Get($"/config/{path}")?.ToJsonString() != config) PutConfig($"/config/{path}", config);
        int[] live = Versions(subject.Name, withDeleted: false);
        foreach (SubjectVersion version in subject.Versions.Where(version => version.IsDeleted && live.Contains(version.Version)))
        {
            Send("DELETE", $"/subjects/{path}/versions/{version.Version}");
        }
    }

    // The API reads the level under one name and writes it under another.
    private void PutConfig(string path, string json)
    {
        JsonObject config = JsonNode.Parse(json)!.AsObject();
        if (config.Remove("compatibilityLevel", out JsonNode? level)) config["compatibility"] = level;
        Send("PUT", path, config.ToJsonString());
    }

    private int[] Versions(string subject, bool withDeleted) =>
        Get($"/subjects/{Escaped(subject)}/versions{(withDeleted ? "?deleted=true" : "")}")?.AsArray().ToArray(static each => (int)each!)
            ?? [];

    /// <summary>Null if there is no such thing.</summary>
    private JsonNode? Get(string path) => Send("GET", path);

    private JsonNode? Send(string method, string path, string? body = null)
    {
        RegistryResponse response =
            transport.SendAsync(method, path, body is null ? null : Encoding.UTF8.GetBytes(body), default).GetAwaiter().GetResult();
        if (response.Status == NotFound && method == "GET") return null;
        if (response.Status is >= 200 and < 300) return response.Body.IsEmpty ? null : JsonNode.Parse(response.Body.Span);
        string text = Encoding.UTF8.GetString(response.Body.Span[..Math.Min(response.Body.Length, 300)]);
        throw new CommandFailure($"{name} responded to {method} {path} with HTTP {response.Status}: {text}");
    }

    private T Parsing<T>(Func<T> work)
    {
        try
        {
            return work();
        }
        catch (Exception cause) when (cause is IOException or JsonException or InvalidOperationException or ArgumentNullException)
        {
            throw new CommandFailure(cause is IOException ? $"{name}: {cause.Message}" : $"{name} sent something that is not its API.");
        }
    }
}
