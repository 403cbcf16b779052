package dev.lockstep.gate;

import static java.util.Objects.requireNonNull;

import dev.lockstep.api.Snapshot;
import dev.lockstep.api.VaryingReplies;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AnnotationNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.MethodNode;
import org.objectweb.asm.tree.RecordComponentNode;

/** Calls a service's code as Lockstep does. */
@NullMarked
final class Entries {
  private static final Set<String> CALLS =
      Set.of(
          "executeOrdered",
          "executeUnordered",
          "execute",
          "needs",
          "reply",
          "onUpgrade",
          "migrate",
          "onDeadline",
          "onTimeSetBack",
          "nextDeadlineMicros");
  private static final Set<String> CHECKPOINTS = Set.of("snapshot", "restore", "onStoreRestored");
  private static final Pattern NAMED_TYPE = Pattern.compile("L([^;<:]+)[;<]");
  private static final Set<String> MARKS =
      Set.of("Ldev/lockstep/typed/Read;", "Ldev/lockstep/typed/Since;");

  private final Analysis analysis;
  private final Classes classes;
  private final Heap heap;
  private final String service;

  /** The entries whose results are replies, stored values or snapshots. */
  private final Set<Activation> called = new LinkedHashSet<>();

  private final Set<String> codedTypes = new HashSet<>();

  Entries(Analysis analysis) {
    this.analysis = analysis;
    classes = analysis.classes;
    heap = analysis.heap;
    service = heap.service.type;
  }

  /** Runs each entry once. */
  void call() {
    ClassNode node = requireNonNull(classes.node(service));
    for (MethodNode each : node.methods) {
      if (each.name.equals("<init>")) {
        enter(service, each, Context.Phase.SETUP, Flow.of(heap.service));
      }
    }
    analysis.finish();
    String api = analysis.dispatch.lockstep.api;
    for (String type : classes.supertypes(service)) {
      boolean isApi = api != null && classes.isSubtype(api, type) && classes.isRead(type);
      ClassNode declaring = isApi || classes.isLockstep(type) ? classes.node(type) : null;
      for (MethodNode each : declaring == null ? List.<MethodNode>of() : declaring.methods) {
        if (isApi) {
          callTyped(type, each);
        } else if (CALLS.contains(each.name) || CHECKPOINTS.contains(each.name)) {
          Context.Phase phase =
              CALLS.contains(each.name) ? Context.Phase.CALL : Context.Phase.CHECKPOINT;
          enter(service, each, phase, Flow.of(heap.service));
        }
      }
    }
    List.copyOf(analysis.dispatch.lockstep.storedTypes).forEach(this::code);
  }

  private void callTyped(String api, MethodNode method) {
    if ((method.access & Opcodes.ACC_ABSTRACT) != 0) {
      enter(service, method, Context.Phase.CALL, Flow.of(heap.service));
      codeAll(method.desc + method.signature);
    } else if ((method.access & (Opcodes.ACC_STATIC | Opcodes.ACC_PRIVATE | Opcodes.ACC_SYNTHETIC))
        == 0) {
      String implementor = classes.implementor(service, method.name, method.desc);
      boolean isOverridden =
          !classes.isSubtype(requireNonNull(analysis.dispatch.lockstep.api), implementor);
      boolean isMarked = hasAny(method.visibleAnnotations, MARKS);
      Code code = requireNonNull(classes.code(api, method.name, method.desc));
      if ((isOverridden || isMarked) && !code.isJudged()) {
        analysis.reaching.add(
            new Source(
                Hazard.DEFAULT_METHOD,
                code.site(),
                Call.simpleName(api) + "." + method.name + "()",
                null));
      }
    }
  }

  private void codeAll(String signature) {
    NAMED_TYPE.matcher(signature).results().forEach(each -> code(each.group(1)));
  }

  /** Lockstep makes and reads values of this type by reflection, through the type's own code. */
  private void code(String type) {
    ClassNode node = classes.isRead(type) && codedTypes.add(type) ? classes.node(type) : null;
    if (node == null || (node.access & Opcodes.ACC_ENUM) != 0 || classes.isSubtype(service, type)) {
      return;
    }
    classes.withSubtypes(type).forEach(this::code);
    List<RecordComponentNode> parts =
        node.recordComponents == null ? List.of() : node.recordComponents;
    parts.forEach(each -> codeAll(each.descriptor + each.signature));
    String canonical =
        parts.stream().map(each -> each.descriptor).collect(Collectors.joining("", "(", ")V"));
    Flow value = heap.given(Type.getObjectType(type), false);
    boolean isString = hasAny(node.visibleAnnotations, Set.of("Ldev/lockstep/typed/AsString;"));
    for (MethodNode each : node.methods) {
      boolean isAccessor =
          each.desc.startsWith("()")
              && parts.stream().anyMatch(part -> part.name.equals(each.name));
      boolean isMapping = isString && (each.name.equals("parse") || each.name.equals("toString"));
      if (each.name.equals("<init>") && each.desc.equals(canonical)) {
        // The values that calls get have been through it, and so may hold a hash table.
        Activation constructor = requireNonNull(enter(type, each, Context.Phase.CALL, value));
        constructor.result = constructor.result.or(value);
      } else if (isAccessor || isMapping) {
        enter(type, each, Context.Phase.CALL, value);
      }
    }
  }

  private static boolean hasAny(@Nullable List<AnnotationNode> annotations, Set<String> wanted) {
    return annotations != null && annotations.stream().anyMatch(each -> wanted.contains(each.desc));
  }

  private @Nullable Activation enter(
      String type, MethodNode method, Context.Phase phase, Flow receiver) {
    Code code =
        classes.code(classes.implementor(type, method.name, method.desc), method.name, method.desc);
    if (code == null) {
      return null;
    }
    analysis.initialize(type, code.site());
    List<Flow> operands =
        new ArrayList<>((method.access & Opcodes.ACC_STATIC) == 0 ? List.of(receiver) : List.of());
    for (Type each : Type.getArgumentTypes(method.desc)) {
      operands.add(heap.given(each, phase == Context.Phase.SETUP));
    }
    Activation entry =
        analysis.activate(code, Context.root(phase, code.site()), operands, Set.of(), Set.of());
    if (phase != Context.Phase.SETUP) {
      called.add(entry);
    }
    return entry;
  }

  /** Writes the snapshots that the service has returned so far. */
  void writeSnapshots() {
    for (Activation entry : called) {
      if (entry.code.method.name.equals("snapshot")
          && entry.context.phase() == Context.Phase.CHECKPOINT) {
        Step step = new Step(entry, entry.code.method.instructions.getFirst());
        analysis.dispatch.apply(
            step, entry.result, Type.getInternalName(Snapshot.class), snapshotStream());
      }
    }
  }

  private Flow snapshotStream() {
    return heap.given(Type.getType(OutputStream.class), false);
  }

  /** Notes what the replies and the snapshots depend on. */
  void collectResults() {
    boolean repliesVary = classes.isSubtype(service, Type.getInternalName(VaryingReplies.class));
    for (Activation entry : called) {
      Step step = new Step(entry, entry.code.method.instructions.getFirst());
      if (entry.context.phase() == Context.Phase.CHECKPOINT) {
        analysis.reach(step, snapshotStream());
      } else if (!repliesVary) {
        analysis.reach(step, entry.result);
        // A side effect that fails is a failure of this machine, and no input of the service.
        analysis.reach(
            step, Flow.NONE.after(entry.raises).keeping(each -> each.hazard() != Hazard.IO));
      }
    }
  }
}
