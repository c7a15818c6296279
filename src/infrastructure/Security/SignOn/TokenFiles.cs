using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Security.OAuth;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Security.SignOn;

/// <summary>The tokens of kafka-broker login: the access token in a file that Kafka's clients can read, and the rest beside it.</summary>
public sealed class TokenFiles(string path, TimeProvider time)
{
    /// <summary>The option of the login module that lets a tool refresh the file. Kafka's clients ignore it.</summary>
    public const string RefreshOption = "refreshTokenFile";

    // Longer than the two requests of another tool's refresh can take.
    private static readonly TimeSpan LockTimeout = TimeSpan.FromSeconds(45);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMinutes(1);

    public bool Exist => File.Exists(path) || File.Exists(RefreshPath);

    private string RefreshPath => $"{path}.refresh";

    // It exists from the beginning of a refresh until one succeeds.
    private string AttemptPath => $"{path}.attempt";

    private long WallClockMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Replaces a file at once by one that only its owner can read. On Windows it has the rights of its folder.</summary>
    public static void WritePrivately(string path, byte[] content)
    {
        using FileStream unfinished = BeginFile(path);
        FinishFile(unfinished, path, content);
    }

    public async Task SaveAsync(IssuerClient issuer, IssuedTokens tokens)
    {
        using FileStream locked = await LockAsync(LockTimeout).WithoutHostPool();
        using FileStream unfinished = BeginFile(RefreshPath);
        Write(issuer, tokens, unfinished);
    }

    /// <summary>Deletes the tokens in any case. Returns why the refresh token was not revoked, or null.</summary>
    public async Task<string?> RevokeAndDeleteAsync(ListenerProperties properties, Action<string> warn)
    {
        using FileStream locked = await LockAsync(LockTimeout).WithoutHostPool();
        try
        {
            (IssuerClient issuer, string? token) = ReadSaved(properties, warn);
            return token is null || await issuer.RevokeAsync(token).WithoutHostPool() ? null : "the issuer has no revocation_endpoint";
        }
        catch (Exception cause) when (OperatorInput.IsUnreadable(cause))
        {
            // Some issuers never let a public client revoke, so the log-out must not depend on it.
            return cause.Message;
        }
        finally
        {
            File.Delete(path);
            File.Delete(RefreshPath);
        }
    }

    /// <summary>The access token, which is refreshed first if half of its time is over.</summary>
    /// <exception cref="IOException">It has expired, and there is no new one.</exception>
    internal async Task<string> ReadAsync(ListenerProperties properties, Action<string> warn)
    {
        try
        {
            if (ReadIfValid(shareLeft: 0.5) is { } fresh) return fresh;

            // While the token is valid, a tool waits neither for another tool, nor for an issuer that has just failed.
            string? valid = ReadIfValid(shareLeft: 0);
            if (valid is not null && time.GetUtcNow().UtcDateTime - File.GetLastWriteTimeUtc(AttemptPath) < RetryPause) return valid;
            using FileStream locked = await LockAsync(valid is null ? LockTimeout : TimeSpan.FromSeconds(2)).WithoutHostPool();
            return ReadIfValid(shareLeft: 0.5) ?? await RefreshAsync(properties, warn).WithoutHostPool();
        }
        catch (Exception cause) when (OperatorInput.IsUnreadable(cause))
        {
            bool hasEnded = cause is IssuerRefusedException { IsFinal: true } or FormatException or FileNotFoundException;
            string problem = $"The token was not refreshed with {RefreshPath}: {cause.Message.TrimEnd('.')}."
                + (hasEnded ? " Run kafka-broker login." : "");
            string old = ReadIfValid(shareLeft: 0) ?? throw new IOException(problem, cause);
            warn(problem);
            return old;
        }
    }

    private static FileStream BeginFile(string path)
    {
        File.Delete($"{path}.tmp");
        return OpenPrivately($"{path}.tmp", FileMode.CreateNew);
    }

    private static void FinishFile(FileStream unfinished, string path, byte[] content)
    {
        unfinished.Position = 0;
        unfinished.Write(content);
        unfinished.SetLength(unfinished.Position);
        unfinished.Flush(flushToDisk: true);
        unfinished.Close();
        File.Move(unfinished.Name, path, overwrite: true);
    }

    private static FileStream OpenPrivately(string path, FileMode mode)
    {
        FileStreamOptions options = new() { Mode = mode, Access = FileAccess.Write, Share = FileShare.None };
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        return new(path, options);
    }

    private string? ReadIfValid(double shareLeft) => File.Exists(path) && File.ReadAllText(path).Trim() is var text
        && JwtToken.Parse(text) is { EndsAtMs: { } endMs } token
        && endMs - WallClockMs > shareLeft * (endMs - (token.TimeMs("iat") ?? endMs))
            ? text : null;

    private (IssuerClient Issuer, string? RefreshToken) ReadSaved(ListenerProperties properties, Action<string> warn)
    {
        JsonElement saved = JsonText.ObjectOf(File.ReadAllBytes(RefreshPath));
        string Field(string name) => saved.Text(name) ?? throw new FormatException($"{RefreshPath} has no {name}");
        IssuerClient issuer = new(Field("issuer"), Field("client_id"), properties, warn)
        {
            Resource = saved.Text("resource"),
            Scope = saved.Text("scope") ?? "",
        };
        return (issuer, saved.Text("refresh_token"));
    }

    private async Task<string> RefreshAsync(ListenerProperties properties, Action<string> warn)
    {
        if (ReadSaved(properties, warn) is not (var issuer, { } refreshToken))
        {
            throw new FormatException($"{RefreshPath} has no refresh_token");
        }

        WritePrivately(AttemptPath, []);

        // The issuer may revoke the old refresh token when it responds. So the new one needs its room first, and Ctrl-C waits for it.
        using FileStream unfinished = BeginFile(RefreshPath);
        unfinished.Write(new byte[2 * new FileInfo(RefreshPath).Length]);
        unfinished.Flush(flushToDisk: true);
        using SignalGrace grace = new();
        grace.SetBusy();
        IssuedTokens tokens = await issuer.RefreshAsync(refreshToken).WithoutHostPool();
        Write(issuer, tokens, unfinished);
        return tokens.Access;
    }

    // The refresh token comes first, because only it cannot be fetched again.
    private void Write(IssuerClient issuer, IssuedTokens tokens, FileStream unfinished)
    {
        JsonObject saved = new()
        {
            ["issuer"] = issuer.Issuer,
            ["client_id"] = issuer.Id,
            ["resource"] = issuer.Resource,
            ["scope"] = issuer.Scope,
            ["refresh_token"] = tokens.Refresh,
        };
        FinishFile(unfinished, RefreshPath, Encoding.UTF8.GetBytes(saved.ToJsonString()));
        if (tokens.EndsAtMs <= 0) throw new FormatException("the issuer's access token is no JWT");
        WritePrivately(path, Encoding.UTF8.GetBytes(tokens.Access));
        File.Delete(AttemptPath);
    }

    // An issuer that rotates refresh tokens ends the log-in if two tools send the same one.
    private async Task<FileStream> LockAsync(TimeSpan timeout)
    {
        string name = $"{path}.lock";
        for (long began = time.GetTimestamp(); ; await Task.Delay(TimeSpan.FromMilliseconds(50), time).WithoutHostPool())
        {
            try
            {
                return OpenPrivately(name, FileMode.OpenOrCreate);
            }
            catch (IOException cause) when (IsLockedByOther(cause) && time.GetElapsedTime(began) < timeout)
            {
                // Another tool is refreshing the token.
            }
        }

        // EWOULDBLOCK of Linux and of macOS, and the sharing violation of Windows.
        static bool IsLockedByOther(IOException cause) => cause.HResult is 11 or 35 or unchecked((int)0x80070020);
    }
}
