package dev.lockstep.gate;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AbstractInsnNode;
import org.objectweb.asm.tree.FieldInsnNode;
import org.objectweb.asm.tree.FieldNode;
import org.objectweb.asm.tree.InvokeDynamicInsnNode;
import org.objectweb.asm.tree.JumpInsnNode;
import org.objectweb.asm.tree.LdcInsnNode;
import org.objectweb.asm.tree.LookupSwitchInsnNode;
import org.objectweb.asm.tree.MethodInsnNode;
import org.objectweb.asm.tree.MultiANewArrayInsnNode;
import org.objectweb.asm.tree.TableSwitchInsnNode;
import org.objectweb.asm.tree.TryCatchBlockNode;
import org.objectweb.asm.tree.TypeInsnNode;
import org.objectweb.asm.tree.VarInsnNode;
import org.objectweb.asm.tree.analysis.Analyzer;
import org.objectweb.asm.tree.analysis.AnalyzerException;
import org.objectweb.asm.tree.analysis.BasicInterpreter;
import org.objectweb.asm.tree.analysis.BasicValue;
import org.objectweb.asm.tree.analysis.Frame;
import org.objectweb.asm.tree.analysis.Interpreter;

/** Interprets the instructions of one activation. */
@NullMarked
final class MethodFlow extends Interpreter<Flow> {
  /** The {@link Flow#origin} of an array's element. */
  private static final Object ELEMENT = new Object();

  private static final Pattern SUM =
      Pattern.compile(
          "java/lang/(Math|Long|Integer)\\.(addExact|subtractExact|max|min|sum)"
              + "|java/math/Big(Decimal|Integer)\\.(add|subtract|max|min)");

  /** Knows the size of each instruction's result. */
  private static final BasicInterpreter SIZES = new BasicInterpreter();

  private final Analysis analysis;
  private final Heap heap;
  private final Activation activation;

  /** The object that the latest constructor has made. */
  private Flow constructed = Flow.NONE;

  /** The variables and the stack of the instruction that is being interpreted. */
  private Frame<Flow> frame = new Frame<>(0, 0);

  MethodFlow(Analysis analysis, Activation activation) {
    super(Opcodes.ASM9);
    this.analysis = analysis;
    this.activation = activation;
    heap = analysis.heap;
  }

  /** Counts the work, and replaces a new object on the stack by the constructed one. */
  private final class Slots extends Frame<Flow> {
    Slots(int locals, int stack) {
      super(locals, stack);
    }

    Slots(Frame<? extends Flow> other) {
      super(other);
    }

    @Override
    public void execute(AbstractInsnNode at, Interpreter<Flow> flow) throws AnalyzerException {
      frame = this;
      if (activation.linked.add(at)) {
        analysis.linkage.check(new Step(activation, at));
      }
      super.execute(at, flow);
      int top = getStackSize() - 1;
      analysis.budget.spend(1 + (top < 0 ? 0 : getStack(top).things().size()));
      if (at instanceof MethodInsnNode call
          && call.name.equals("<init>")
          && top >= 0
          && getStack(top).origin() instanceof TypeInsnNode made
          && made.desc.equals(call.owner)) {
        setStack(top, constructed.withOrigin(null));
      }
    }
  }

  void run() {
    Analyzer<Flow> analyzer =
        new Analyzer<>(this) {
          @Override
          protected Frame<Flow> newFrame(int locals, int stack) {
            return new Slots(locals, stack);
          }

          @Override
          protected Frame<Flow> newFrame(Frame<? extends Flow> other) {
            return new Slots(other);
          }
        };
    try {
      analyzer.analyze(activation.code.owner.name, activation.code.method);
    } catch (AnalyzerException e) {
      throw new IllegalStateException(activation.code.site() + " cannot be interpreted", e);
    }
  }

  @Override
  public @Nullable Flow newValue(@Nullable Type type) {
    return type == null
        ? Flow.NONE
        : type.getSize() == 0 ? null : Flow.NONE.withSize(type.getSize());
  }

  @Override
  public Flow newParameterValue(boolean hasReceiver, int local, Type type) {
    int index = hasReceiver && local > 0 ? 1 : 0;
    Type[] parameters = Type.getArgumentTypes(activation.code.method.desc);
    for (int slot = index, i = 0; slot < local; index++) {
      slot += parameters[i++].getSize();
    }
    return activation.operands.get(index).withSize(type.getSize());
  }

  @Override
  public Flow newExceptionValue(TryCatchBlockNode block, Frame<Flow> handler, Type type) {
    return heap.given(type, true);
  }

  @Override
  public Flow merge(Flow one, Flow other) {
    if (one == other) {
      return one;
    }
    analysis.budget.spend(one.things() == other.things() ? 0 : other.things().size());
    return one.or(other);
  }

  /** The value as this instruction leaves it on the stack. */
  private Flow result(Step step, Flow value, @Nullable BasicValue kind) {
    return value.after(step.control()).withSize(kind == null ? 1 : kind.getSize());
  }

  @Override
  public Flow newOperation(AbstractInsnNode at) throws AnalyzerException {
    Step step = new Step(activation, at);
    Flow value = Flow.NONE;
    if (at instanceof FieldInsnNode field) {
      value = readStatic(step, field);
    } else if (at instanceof TypeInsnNode made) {
      analysis.initialize(made.desc, step.site());
      value = Flow.of(heap.make(step, made.desc)).withOrigin(made);
    } else if (at instanceof LdcInsnNode constant) {
      value =
          value.withConstant(
              constant.cst instanceof Double number && number % 1 == 0 ? Flow.WHOLE : constant.cst);
    } else if (at.getOpcode() != Opcodes.ACONST_NULL) {
      value = value.withConstant(Flow.WHOLE);
    }
    return result(step, value, SIZES.newOperation(at));
  }

  private Flow readStatic(Step step, FieldInsnNode field) {
    String owner = analysis.classes.ownerOfField(field.owner, field.name);
    analysis.initialize(owner, step.site());
    if (analysis.classes.isRead(owner)) {
      return heap.read(step, heap.statics, cellOf(field))
          .after(carriedIn(step, Flow.of(heap.statics), field))
          .withOrigin(field.name);
    }
    analysis.dispatch.objects.sortsJsonMaps |= field.name.equals("ORDER_MAP_ENTRIES_BY_KEYS");
    Flow value = heap.given(Type.getType(field.desc), true);
    return owner.equals("java/lang/System") && field.name.equals("in")
        ? value.after(analysis.hazard(step, Hazard.IO, "System.in"))
        : value;
  }

  private Set<Source> carriedIn(Step step, Flow owner, FieldInsnNode field) {
    return Turns.inCell(step, owner, cellOf(field), placeOf(field.name));
  }

  /** How a message names a field, or an array's element. */
  private static String placeOf(Object origin) {
    return origin == ELEMENT ? "an array" : "the field " + origin;
  }

  private String cellOf(FieldInsnNode field) {
    return analysis.classes.ownerOfField(field.owner, field.name) + "." + field.name;
  }

  @Override
  public Flow copyOperation(AbstractInsnNode at, Flow value) {
    if (!(at instanceof VarInsnNode variable)) {
      return value;
    }
    int opcode = at.getOpcode();
    boolean isWide =
        opcode == Opcodes.LLOAD
            || opcode == Opcodes.DLOAD
            || opcode == Opcodes.LSTORE
            || opcode == Opcodes.DSTORE;
    Step step = new Step(activation, at);
    Flow copy = value.after(step.control());
    Set<Source> carried = Turns.inVariable(step, variable.var);
    if (!carried.isEmpty() && Turns.keepsExtreme(step, variable)) {
      copy = copy.inAnyOrder();
    } else if (opcode <= Opcodes.ALOAD) {
      copy = copy.after(carried);
    } else if (isAfterConstant(at) && value.origin() == null) {
      // A flag, as in "any = any || matches", ends the same in any order.
      copy = copy.keeping(each -> !carried.contains(each));
    }
    return copy.withSize(isWide ? 2 : 1).withOrigin(opcode <= Opcodes.ALOAD ? variable.var : null);
  }

  private static boolean isAfterConstant(AbstractInsnNode at) {
    int opcode = Code.before(at).getOpcode();
    return opcode >= Opcodes.ICONST_0 && opcode <= Opcodes.ICONST_5;
  }

  @Override
  public Flow unaryOperation(AbstractInsnNode at, Flow value) throws AnalyzerException {
    Step step = new Step(activation, at);
    Flow result = value.derived();
    switch (at.getOpcode()) {
      case Opcodes.GETFIELD -> {
        FieldInsnNode field = (FieldInsnNode) at;
        result =
            heap.read(step, value, cellOf(field), Type.getType(field.desc))
                .after(carriedIn(step, value, field))
                .withOrigin(field.name);
      }
      case Opcodes.PUTSTATIC -> {
        analysis.initialize(((FieldInsnNode) at).owner, step.site());
        writeField(step, Flow.of(heap.statics), value);
      }
      case Opcodes.CHECKCAST ->
          result = heap.cast(value, Type.getObjectType(((TypeInsnNode) at).desc));
      case Opcodes.NEWARRAY, Opcodes.ANEWARRAY -> result = newArray(step).after(value.inAnyOrder());
      case Opcodes.ARRAYLENGTH -> result = result.inAnyOrder();
      case Opcodes.I2D, Opcodes.L2D -> result = result.withConstant(Flow.WHOLE);
      case Opcodes.ATHROW -> onThrow(step, value);
      default -> onBranch(step, value);
    }
    return result(step, result, SIZES.unaryOperation(at, BasicValue.REFERENCE_VALUE));
  }

  /** An empty array is a constant. */
  private Flow newArray(Step step) {
    AbstractInsnNode at = step.instruction();
    String element =
        at instanceof TypeInsnNode type ? Type.getObjectType(type.desc).getDescriptor() : "B";
    return at.getPrevious().getOpcode() == Opcodes.ICONST_0
        ? Flow.NONE
        : Flow.of(heap.make(step, "[" + element));
  }

  /** An error marks a place that its author holds to be unreachable. */
  private void onThrow(Step step, Flow thrown) {
    if (thrown.things().stream()
        .anyMatch(each ->
            !analysis.classes.isSubtype(each.type, "java/lang/Error")
                && !each.type.equals("java/lang/MatchException"))) {
      analysis.raise(step, step.control());
    }
  }

  private void onBranch(Step step, Flow condition) {
    AbstractInsnNode at = step.instruction();
    if (at instanceof JumpInsnNode
        || at instanceof TableSwitchInsnNode
        || at instanceof LookupSwitchInsnNode) {
      Set<Source> sources = condition.keeping(each -> each.hazard().decidesBranches()).sources();
      if (Turns.testsForTheEnd(step)) {
        sources = Turns.asCursor(step, Flow.NONE.after(sources)).sources();
      }
      int index = step.code().indexOf(at);
      Set<Source> known = activation.branches.getOrDefault(index, Set.of());
      if (!known.containsAll(sources)) {
        activation.branches.put(index, Flow.union(known, sources));
        analysis.control(step, step.code().branches().decidedBy(index), sources);
      }
    }
  }

  private void writeField(Step step, Flow owner, Flow value) {
    FieldInsnNode field = (FieldInsnNode) step.instruction();
    FieldNode declared =
        analysis.classes.field(analysis.classes.ownerOfField(field.owner, field.name), field.name);
    Code code = step.code();
    boolean isCache =
        !value.isInput() && !field.name.equals(value.origin()) && code.fillsLazily(field.name);
    Heap.Change change =
        isCache || (code.method.name.equals("<init>") && Integer.valueOf(0).equals(owner.origin()))
            ? Heap.Change.NONE
            : field.name.equals(value.origin()) ? Heap.Change.ADVANCES : Heap.Change.STORES;
    for (Thing each : owner.things()) {
      each.cell(cellOf(field)).isJudged =
          declared != null && Classes.isJudged(declared.invisibleAnnotations);
      heap.write(step, each, cellOf(field), value.after(owner.inAnyOrder().sources()), change);
    }
  }

  @Override
  public Flow binaryOperation(AbstractInsnNode at, Flow one, Flow other) throws AnalyzerException {
    Step step = new Step(activation, at);
    int opcode = at.getOpcode();
    Flow result = one.derived().after(other);
    if (opcode >= Opcodes.IALOAD && opcode <= Opcodes.SALOAD) {
      result = element(step, one, other).withOrigin(ELEMENT);
    } else if (opcode == Opcodes.PUTFIELD) {
      writeField(step, one, other);
    } else if (isSum(opcode)) {
      result = sum(at, result, List.of(one, other));
    } else {
      onBranch(step, result);
    }
    return result(
        step, result, SIZES.binaryOperation(at, BasicValue.INT_VALUE, BasicValue.INT_VALUE));
  }

  /** An element at a constant index serves as a variable, as lambdas need one. */
  private Flow element(Step step, Flow array, Flow index) {
    Flow element = heap.contents(step, array);
    AbstractInsnNode at = step.instruction();
    if (isAfterConstant(Code.before(at).getOpcode() == Opcodes.DUP2 ? Code.before(at) : at)) {
      return element.after(Turns.inCell(step, array, Thing.CONTENTS, placeOf(ELEMENT)));
    }
    return element.after(
        analysis.turns.fetch(step, Turns.within(array, element))
            ? Turns.asCursor(step, index)
            : index);
  }

  private static boolean isSum(int opcode) {
    return switch (opcode) {
      case Opcodes.IADD, Opcodes.LADD, Opcodes.ISUB, Opcodes.LSUB -> true;
      default -> opcode >= Opcodes.IAND && opcode <= Opcodes.LXOR;
    };
  }

  /** Whether it subtracts. Only its first operand can be a total: v - x alternates. */
  static boolean subtracts(AbstractInsnNode at) {
    return at instanceof MethodInsnNode call
        ? call.name.startsWith("subtract") && SUM.matcher(call.owner + "." + call.name).matches()
        : at.getOpcode() == Opcodes.ISUB || at.getOpcode() == Opcodes.LSUB;
  }

  /** Adding elements to a variable gives the same in any order, once all are added. */
  private Flow sum(AbstractInsnNode at, Flow result, List<Flow> operands) {
    AbstractInsnNode next = Code.after(at);
    while (next.getOpcode() >= Opcodes.DUP && next.getOpcode() <= Opcodes.DUP2_X2) {
      next = Code.after(next);
    }
    int opcode = next.getOpcode();
    Object target =
        next instanceof FieldInsnNode field
                && (opcode == Opcodes.PUTFIELD || opcode == Opcodes.PUTSTATIC)
            ? field.name
            : next instanceof VarInsnNode variable && opcode >= Opcodes.ISTORE
                ? variable.var
                : opcode >= Opcodes.IASTORE && opcode <= Opcodes.SASTORE ? ELEMENT : null;
    List<Flow> totals = subtracts(at) ? operands.subList(0, 1) : operands;
    if (target == null || totals.stream().noneMatch(each -> target.equals(each.origin()))) {
      return result;
    }
    Step step = new Step(activation, at);
    Set<Source> carried =
        target instanceof Integer variable
            ? Turns.inVariable(step, variable)
            : Turns.inPlace(step, placeOf(target));
    Flow total = result.keeping(each -> !carried.contains(each));
    for (Flow each : operands) {
      if (!target.equals(each.origin())) {
        total = total.after(each.sources());
      } else if (target instanceof Integer variable) {
        total = total.after(frame.getLocal(variable).sources());
      }
    }
    return total.inAnyOrder().withOrigin(target);
  }

  @Override
  public Flow ternaryOperation(AbstractInsnNode at, Flow array, Flow index, Flow value) {
    Heap.Change change = value.origin() == ELEMENT ? Heap.Change.ADVANCES : Heap.Change.STORES;
    Step step = new Step(activation, at);
    Flow stored = value.after(Turns.asCursor(step, index).inAnyOrder());
    for (Thing each : array.things()) {
      heap.write(step, each, Thing.CONTENTS, stored, change);
    }
    return Flow.NONE;
  }

  @Override
  public Flow naryOperation(AbstractInsnNode at, List<? extends Flow> values)
      throws AnalyzerException {
    Step step = new Step(activation, at);
    List<Flow> operands = List.copyOf(values);
    Flow result;
    if (at instanceof MethodInsnNode call) {
      result = invoke(step, call, operands).withOrigin(null);
      result =
          SUM.matcher(call.owner + "." + call.name).matches() ? sum(at, result, operands) : result;
    } else if (at instanceof InvokeDynamicInsnNode dynamic) {
      result = link(step, dynamic, operands);
    } else {
      Thing arrays = heap.make(step, ((MultiANewArrayInsnNode) at).desc);
      result = Flow.of(arrays);
      heap.write(step, arrays, Thing.CONTENTS, result, Heap.Change.NONE);
    }
    return result(step, result, SIZES.naryOperation(at, List.of()));
  }

  private Flow invoke(Step step, MethodInsnNode at, List<Flow> operands) {
    Call call =
        new Call(at.owner, at.name, at.desc, at.getOpcode() == Opcodes.INVOKESTATIC, operands);
    analysis.initialize(at.owner, step.site());
    if (call.isConstructor()) {
      constructed = analysis.dispatch.construct(step, call).after(step.control());
      return Flow.NONE;
    }
    return call.isStatic() || at.getOpcode() == Opcodes.INVOKESPECIAL
        ? analysis.dispatch.direct(step, call)
        : analysis.dispatch.virtual(step, call);
  }

  private Flow link(Step step, InvokeDynamicInsnNode at, List<Flow> operands) {
    ObjectMethods objects = analysis.dispatch.objects;
    switch (at.bsm.getOwner()) {
      case "java/lang/invoke/LambdaMetafactory":
        Thing lambda = heap.make(step, Type.getReturnType(at.desc).getInternalName());
        lambda.lambda = at;
        lambda.isJudged = step.context().isJudged();
        for (int i = 0; i < operands.size(); i++) {
          heap.write(step, lambda, Integer.toString(i), operands.get(i), Heap.Change.NONE);
        }
        return Flow.of(lambda);
      case "java/lang/invoke/StringConcatFactory":
        return objects.concatenate(step, at, operands);
      case "java/lang/runtime/ObjectMethods":
        return objects.ofRecord(step, at, operands);
      default:
        return Flow.of(operands).derived();
    }
  }

  @Override
  public void returnOperation(AbstractInsnNode at, Flow value, Flow expected) {
    activation.result = activation.result.or(value.after(new Step(activation, at).control()));
  }
}
