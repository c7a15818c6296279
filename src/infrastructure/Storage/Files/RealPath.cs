namespace KafkaCompatBroker.Storage.Files;

/// <summary>Follows symbolic links, also to places that do not exist yet.</summary>
public static class RealPath
{
    // The limit of Linux.
    private const int LinksMax = 40;

    /// <summary>The absolute path without any link in it; null if its links form a loop.</summary>
    public static string? Of(string path)
    {
        int links = 0;
        string real = Resolve(Path.GetFullPath(path), ref links);
        return links > LinksMax ? null : real;
    }

    /// <summary>Whether the kernel finds something there. It also follows links whose text leads nowhere, such as /dev/stdout.</summary>
    public static bool LeadsSomewhere(string path) =>
        OperatingSystem.IsLinux() ? FileIdentity.NumberOf(path) is not null : Path.Exists(Of(path));

    /// <summary>Whether two paths lead to one place, through links or, on Linux, through mounts.</summary>
    public static bool AreSame(string first, string second) =>
        (Of(first) is { } real && real == Of(second))
        || (FileIdentity.NumberOf(first) is { } number && number == FileIdentity.NumberOf(second));

    private static string Resolve(string path, ref int links)
    {
        path = Path.TrimEndingDirectorySeparator(path);
        if (Path.GetDirectoryName(path) is not { } parent) return path;
        parent = Resolve(parent, ref links);

        // The parent has no links now, so a ".." can be removed as text.
        string place = Path.GetFullPath(Path.Join(parent, Path.GetFileName(path)));
        return TargetOf(place) is { } target && ++links <= LinksMax ? Resolve(Path.Combine(parent, target), ref links) : place;
    }

    private static string? TargetOf(string path)
    {
        try
        {
            return new FileInfo(path).LinkTarget;
        }
        catch (Exception cause) when (cause is IOException or UnauthorizedAccessException)
        {
            // Whoever opens the path reports that.
            return null;
        }
    }
}
