using KafkaCompatBroker.Security;
using KafkaCompatBroker.Security.SignOn;
using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Security;

/// <summary>kafka-broker logout: ends what kafka-broker login has begun.</summary>
internal static class LogoutTool
{
    public static CommandGroup Commands { get; } = new(
        "logout", "revokes the refresh token of kafka-broker login at the issuer, and deletes the tokens",
        [new Option("directory", "DIRECTORY", "Where login has stored the tokens; by default .kafka-broker in your home directory.")], Run);

    private static int Run(ToolContext context, GivenOptions given)
    {
        string directory = LoginTool.DirectoryOf(context, given);
        string tokenFile = Path.Combine(directory, LoginTool.TokenFileName);
        TokenFiles files = new(tokenFile, context.Time);
        if (!files.Exist)
        {
            context.Say($"{directory} has no login.");
            return 0;
        }

        try
        {
            // The file still works after a move to another directory, and only says how to reach the issuer.
            string file = Path.Combine(directory, LoginTool.PropertiesFileName);
            ListenerProperties properties = LoginTool.WithSystemProperties(context, File.Exists(file) ? PropertyArguments.Read(file) : []);
            if (files.RevokeAndDeleteAsync(properties, problem => context.Log("WARN", problem)).GetAwaiter().GetResult() is { } reason)
            {
                context.Log("WARN", $"The refresh token was not revoked ({reason}). If it may have been copied, revoke it at the issuer.");
            }

            context.Say("You are logged out.");
            return 0;
        }
        catch (Exception cause) when (cause is IOException or UnauthorizedAccessException or FormatException)
        {
            throw new ToolFailure($"The log-out has failed: {cause.Message.TrimEnd('.')}. Try again, or delete {tokenFile}* yourself.");
        }
    }
}
