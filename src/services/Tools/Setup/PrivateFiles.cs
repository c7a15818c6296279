using System.Text;
using KafkaCompatBroker.Security.SignOn;

namespace KafkaCompatBroker.Tools.Setup;

/// <summary>Writes files with keys and passwords: only their owner can read them, and an interruption leaves no half of one.</summary>
internal static class PrivateFiles
{
    public static void Write(string path, string text) => TokenFiles.WritePrivately(path, Encoding.UTF8.GetBytes(text));

    /// <summary>The directory appears only when it has been filled.</summary>
    public static void CreateDirectory(string path, Action<string> fill)
    {
        string unfinished = Path.Combine(Path.GetDirectoryName(path)!, $".unfinished-{Guid.NewGuid():N}");
        if (OperatingSystem.IsWindows()) Directory.CreateDirectory(unfinished);
        else Directory.CreateDirectory(unfinished, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        try
        {
            fill(unfinished);
            Directory.Move(unfinished, path);
        }
        finally
        {
            if (Directory.Exists(unfinished)) Directory.Delete(unfinished, recursive: true);
        }
    }

    /// <summary>Copies a file that is about to be replaced, if there is one.</summary>
    public static void KeepPrevious(ToolContext context, string path)
    {
        if (!File.Exists(path)) return;
        string copy = WithTime(context, path);
        TokenFiles.WritePrivately(copy, File.ReadAllBytes(path));
        context.Say($"The previous {Path.GetFileName(path)} is kept as {copy}.");
    }

    /// <summary>The copies that <see cref="KeepPrevious"/> has made, newest first.</summary>
    public static IEnumerable<string> FindPrevious(string path) => Directory
        .GetFiles(Path.GetDirectoryName(path)!, $"{Path.GetFileName(path)}.????????-??????-???").OrderDescending(StringComparer.Ordinal);

    public static string WithTime(ToolContext context, string path) =>
        $"{path}.{context.LocalTime(context.WallClockMs, "yyyyMMdd-HHmmss-fff")}";

    public static bool AreEqual(string one, string other) =>
        File.Exists(one) && File.Exists(other) && File.ReadAllBytes(one).AsSpan().SequenceEqual(File.ReadAllBytes(other));
}
