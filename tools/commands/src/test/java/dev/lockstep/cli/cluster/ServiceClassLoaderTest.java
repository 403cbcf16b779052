package dev.lockstep.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.lockstep.api.StoredService;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServiceClassLoaderTest {
  @TempDir private Path folder;

  private ServiceClassLoader bringing(Class<?>... classes) throws IOException {
    for (Class<?> type : classes) {
      String name = type.getName().replace('.', '/') + ".class";
      Files.createDirectories(folder.resolve(name).getParent());
      try (InputStream in = type.getClassLoader().getResourceAsStream(name)) {
        Files.copy(in, folder.resolve(name));
      }
    }
    return ServiceClassLoader.of(folder.toString());
  }

  @Test
  void ownJacksonComesFirstAndBundledModulesLinkAgainstIt() throws Exception {
    try (ServiceClassLoader loader = bringing(ObjectMapper.class, StoredService.class)) {
      Class<?> mapper = loader.loadClass(ObjectMapper.class.getName());
      assertThat(mapper).isNotSameAs(ObjectMapper.class);
      assertThat(
              loader
                  .loadClass("com.fasterxml.jackson.dataformat.yaml.YAMLMapper")
                  .getConstructor()
                  .newInstance())
          .isInstanceOf(mapper);
      assertThat(loader.loadClass(StoredService.class.getName())).isSameAs(StoredService.class);
    }
  }

  @Test
  void annotationsAloneLeaveTheBundledOne() throws Exception {
    try (ServiceClassLoader loader = bringing(JsonInclude.class)) {
      assertThat(loader.loadClass(JsonInclude.class.getName())).isSameAs(JsonInclude.class);
    }
  }
}
