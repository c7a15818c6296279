using System.Globalization;
using System.Net;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Tools.Cluster;

/// <summary>A controller that is to join the quorum, as its own properties and directory describe it.</summary>
internal sealed record JoiningController(int Id, Uuid DirectoryId, AddRaftVoterRequest.Listener[] Listeners)
{
    private const string DirectoryIdLine = "directory.id=";
    private const string Hint = "Is this a valid controller configuration file?";

    /// <exception cref="ToolFailure">The properties are not those of a controller, or its directory is not formatted.</exception>
    public static JoiningController Read(IReadOnlyDictionary<string, string> properties)
    {
        string id = properties.GetValueOrDefault("node.id")
            ?? throw new ToolFailure($"node.id not found in configuration file. {Hint}");
        if (!int.TryParse(id.Trim(), NumberStyles.None, CultureInfo.InvariantCulture, out int number))
        {
            throw new ToolFailure($"node.id was negative in configuration file. {Hint}");
        }

        if (!(properties.GetValueOrDefault("process.roles") ?? "").Contains("controller", StringComparison.Ordinal))
        {
            throw new ToolFailure($"process.roles did not contain 'controller' in configuration file. {Hint}");
        }

        string directory = properties.GetValueOrDefault("metadata.log.dir")
            ?? (properties.GetValueOrDefault("log.dirs") ?? properties.GetValueOrDefault("log.dir"))?.Split(',')[0].Trim()
            ?? throw new ToolFailure($"Neither metadata.log.dir nor log.dirs were found. {Hint}");
        return new JoiningController(number, ReadDirectoryId(directory), ReadListeners(properties));
    }

    private static Uuid ReadDirectoryId(string directory)
    {
        string file = Path.Combine(directory, "meta.properties");
        if (!File.Exists(file)) throw new ToolFailure($"Unable to read meta.properties from {directory}");
        string? line = File.ReadLines(file).FirstOrDefault(static text => text.StartsWith(DirectoryIdLine, StringComparison.Ordinal));
        return line is not null && Uuid.TryParse(line[DirectoryIdLine.Length..].Trim(), out Uuid id) ? id
            : throw new ToolFailure($"No directory id found in {directory}");
    }

    private static AddRaftVoterRequest.Listener[] ReadListeners(IReadOnlyDictionary<string, string> properties)
    {
        string names = properties.GetValueOrDefault("controller.listener.names")
            ?? throw new ToolFailure($"controller.listener.names was not found. {Hint}");
        Dictionary<string, AddRaftVoterRequest.Listener> found = new(StringComparer.OrdinalIgnoreCase);
        foreach (string property in new[] { "listeners", "advertised.listeners" })
        {
            foreach (string text in (properties.GetValueOrDefault(property) ?? "")
                .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
            {
                int colon = text.IndexOf("://", StringComparison.Ordinal);
                if (colon <= 0) throw new ToolFailure($"{property}: {text} is not NAME://host:port");
                DnsEndPoint at = ClientProperties.Address(text);
                found[text[..colon]] = new AddRaftVoterRequest.Listener { Name = text[..colon], Host = at.Host, Port = (ushort)at.Port };
            }
        }

        return names.Split(',', StringSplitOptions.TrimEntries)
            .ToArray(name => found.TryGetValue(name, out AddRaftVoterRequest.Listener? listener)
            ? listener : throw new ToolFailure($"Cannot find information about controller listener name: {name}"));
    }
}
