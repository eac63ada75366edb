package io.barnabas.cli.security;

import io.barnabas.admin.AdminException;
import io.barnabas.cli.options.PropertiesFile;
import java.io.BufferedInputStream;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Objects;

/**
 * Reads a password from a file or a pipe. It accepts the same encodings as a client settings file,
 * so that the password is decoded the same way in both.
 */
public final class PasswordFile {
  private PasswordFile() {}

  /**
   * Returns the first line of the stream as the password. It does not wait for the end of the
   * stream, because a pipe may stay open.
   *
   * @throws AdminException if the encoding is unknown
   */
  public static String firstLine(InputStream source) throws IOException {
    InputStream in = new BufferedInputStream(source);
    in.mark(2);
    int first = in.read();
    boolean isUtf16 = first >= 0xfe && first + in.read() == 0xfe + 0xff;
    in.reset();
    // Latin-1 keeps the bytes as they are.
    Charset charset = isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.ISO_8859_1;
    String line =
        Objects.requireNonNullElse(
            new BufferedReader(new InputStreamReader(in, charset)).readLine(), "");
    String password = isUtf16 ? line : PropertiesFile.text(line.getBytes(charset));
    if (password.indexOf('\0') >= 0) {
      throw new AdminException("The password has a zero byte. Save it as UTF-8 text.");
    }
    return password;
  }
}
