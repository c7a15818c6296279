using System.Net;
using System.Text.RegularExpressions;

namespace KafkaCompatBroker.Tools.Machines;

/// <summary>Expands the specifiers of systemd.unit(5), such as %H, as the system's service manager does for kafka-broker.service.</summary>
internal static partial class UnitSpecifiers
{
    /// <exception cref="ToolFailure">The text has a specifier whose value is not known here.</exception>
    public static string Expand(string text) => Specifier().Replace(text, static match => ValueOf(match.ValueSpan[1])
        ?? throw new ToolFailure(
            $"{ServiceUnit.Name}.service or a drop-in has the specifier {match.Value}, which this command cannot expand. "
            + "Write its value instead, or %% for a percent sign."));

    private static string? ValueOf(char specifier) => specifier switch
    {
        '%' => "%",
        'H' => Dns.GetHostName(),
        'l' => Dns.GetHostName().Split('.')[0],
        'm' => ReadId("/etc/machine-id"),
        'n' => $"{ServiceUnit.Name}.service",
        'N' or 'p' => ServiceUnit.Name,
        'i' or 'I' => "",
        'C' => "/var/cache",
        'd' => $"/run/credentials/{ServiceUnit.Name}.service",
        'D' => "/usr/share",
        'E' => "/etc",
        'L' => "/var/log",
        'S' => "/var/lib",
        't' => "/run",
        'T' => "/tmp",
        'V' => "/var/tmp",

        // These describe the service manager, not the unit's User.
        'u' or 'g' => "root",
        'U' or 'G' => "0",
        'h' => "/root",
        _ => null,
    };

    private static string? ReadId(string file) => File.Exists(file) ? File.ReadAllText(file).Trim() : null;

    // Before any other character, a percent sign stands for itself.
    [GeneratedRegex("%[%A-Za-z0-9]")]
    private static partial Regex Specifier();
}
