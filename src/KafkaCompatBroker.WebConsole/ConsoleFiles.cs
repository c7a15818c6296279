using System.IO.Compression;
using KafkaCompatBroker.Http;

namespace KafkaCompatBroker.WebConsole;

/// <summary>The page with its style and scripts, read from the assembly whenever they are asked for.</summary>
internal static class ConsoleFiles
{
    // Without a policy of trusted types no script can make markup of text: what users have named or sent stays text.
    private const string Policy = "Content-Security-Policy: default-src 'self'; base-uri 'none'; form-action 'none'; "
        + "frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'";

    public static HttpResponse Find(string name)
    {
        using Stream? file = typeof(ConsoleFiles).Assembly.GetManifestResourceStream($"console/{name}");
        if (file is null) return HttpResponse.Of(404, "There is no such page.\n");
        byte[] bytes = new byte[file.Length];
        file.ReadExactly(bytes);
        string type = Path.GetExtension(name) switch
        {
            ".html" => "text/html",
            ".css" => "text/css",
            ".svg" => "image/svg+xml",
            _ => "text/javascript",
        };
        return new HttpResponse(200, $"{type}; charset=utf-8", [bytes])
        {
            Headers = [Policy, "Referrer-Policy: same-origin"],
            Compression = CompressionLevel.Optimal,
        };
    }
}
