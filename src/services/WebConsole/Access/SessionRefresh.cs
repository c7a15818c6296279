using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Security.OAuth;
using KafkaCompatBroker.Security.SignOn;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.WebConsole.Access;

/// <summary>Gives a session of single sign-on a new access token before the old one expires.</summary>
/// <param name="logIn">Lets the listener check a token; throws a <see cref="RefusedCallException"/> if it does not accept it.</param>
internal sealed class SessionRefresh(IConsoleNode node, IssuerClient issuer, ConsoleSession session, Func<IssuedTokens, Task<Login>> logIn)
{
    private const long PauseMsMin = 1_000;
    private const long RetryMsMax = 30_000;

    private readonly RepeatedFailures _failures = new(node.Time);
    private string? _refreshToken;

    /// <summary>Runs for as long as the session may last. Returns why it must end, or null if it has ended otherwise.</summary>
    public async Task<string?> RunAsync(IssuedTokens first)
    {
        _refreshToken = first.Refresh;
        long endsAtMs = first.EndsAtMs;
        string? failure = _refreshToken is null ? "the issuer has given no refresh token; see console.oidc.scope" : null;
        while (true)
        {
            // After half of its time, so that connections find the next token when they re-authenticate.
            long pauseMs = Math.Clamp((endsAtMs - node.WallClockMs) / 2, PauseMsMin, failure is null ? long.MaxValue : RetryMsMax);
            await Task.Delay(Deadlines.Wait(pauseMs), node.Time, session.Ended).SuppressThrowing();
            if (node.WallClockMs >= endsAtMs)
            {
                return $"the token has expired ({failure ?? "compare the clocks of this node and the issuer"})";
            }

            if (session.Ended.IsCancellationRequested) return null;
            if (_refreshToken is null) continue;
            try
            {
                IssuedTokens tokens = await issuer.RefreshAsync(_refreshToken).WithoutHostPool();
                _refreshToken = tokens.Refresh;
                Login login = await logIn(tokens).WithoutHostPool();
                if (login.Principal.Text != session.Principal.Text) return "the refreshed token names another user";
                session.Continue(login, endsAtMs = tokens.EndsAtMs);
                failure = null;
            }
            catch (Exception cause) when (cause is IOException or RefusedCallException)
            {
                // The listener may refuse the new token only because it cannot fetch its key yet.
                if (cause is IssuerRefusedException { IsFinal: true }) return cause.Message;
                if (_failures.ShouldLog("refresh", "")) ConsoleLog.RefreshFailed(node.Logger, session.Principal.Text, cause.Message);
                failure = cause.Message;
            }
        }
    }

    /// <summary>Call it after <see cref="RunAsync"/>, so that no refresh is replacing the token.</summary>
    public async Task RevokeAsync()
    {
        try
        {
            if (_refreshToken is not null) await issuer.RevokeAsync(_refreshToken).WithoutHostPool();
        }
        catch (IOException cause)
        {
            ConsoleLog.RevocationFailed(node.Logger, session.Principal.Text, cause.Message);
        }
    }
}
