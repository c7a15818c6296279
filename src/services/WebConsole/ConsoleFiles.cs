using System.IO.Compression;
using System.Net;
using KafkaCompatBroker.Http;

namespace KafkaCompatBroker.WebConsole;

/// <summary>The page with its style and scripts, read from the assembly whenever they are asked for.</summary>
internal static class ConsoleFiles
{
    // Without a policy of trusted types no script can make markup of text: what users have named or sent stays text.
    private const string Policy = "Content-Security-Policy: default-src 'self'; base-uri 'none'; form-action 'none'; "
        + "frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'";

    /// <summary>A page without scripts in the folder of the API. Its address may have a code, which no other site must learn.</summary>
    public static HttpResponse Page(HttpStatusCode status, string markup, params string[] headers)
    {
        const string Head = """
            <!DOCTYPE html><html lang="en"><meta name="viewport" content="width=device-width"><title>Broker console</title>
            <link rel="icon" href="../icon.svg"><link rel="stylesheet" href="../style.css">
            """;
        HttpResponse page = HttpResponse.Of((int)status, Head + markup, "text/html; charset=utf-8");
        return page with { Headers = [Policy, "Referrer-Policy: no-referrer", .. headers] };
    }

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
